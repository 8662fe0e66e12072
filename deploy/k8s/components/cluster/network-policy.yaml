# Only brokers and storage nodes reach the data on the storage nodes.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: minikafka-storage
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: minikafka-storage
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: minikafka-storage
      ports:
        - port: 2181
        - port: 2182
        - port: 2183
        - port: 2184
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: minikafka
        # The brokers of other cluster IDs; see components/shared-storage.
        - namespaceSelector:
            matchLabels:
              minikafka-storage-client: "true"
          podSelector:
            matchLabels:
              app.kubernetes.io/name: minikafka
      ports:
        - port: 2181
        - port: 2184
    # Prometheus.
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
      ports:
        - port: 8080
  egress:
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: minikafka-storage
    # DNS, wherever it runs.
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
