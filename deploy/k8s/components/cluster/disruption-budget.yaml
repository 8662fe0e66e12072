apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: minikafka-storage
spec:
  # Data has two copies, however many nodes there are.
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: minikafka-storage
