# Brokers may reach storage nodes in other namespaces. Those admit them if this namespace has the
# label minikafka-storage-client=true.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: minikafka-shared-storage
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: minikafka
  policyTypes:
    - Egress
  egress:
    - to:
        - namespaceSelector: {}
          podSelector:
            matchLabels:
              app.kubernetes.io/name: minikafka-storage
      ports:
        - port: 2181
        - port: 2184
