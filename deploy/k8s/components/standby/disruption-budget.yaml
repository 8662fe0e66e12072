apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: minikafka
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: minikafka
