apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: minikafka
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: minikafka
  # Without egress rules, the broker can open no connection. This blocks OAuth key servers and
  # schema registries; docs/operate/kubernetes.md#outgoing-connections shows how to allow them.
  policyTypes:
    - Ingress
    - Egress
  ingress:
    # Clients: labelled pods in this namespace, and all pods in labelled namespaces.
    - from:
        - podSelector:
            matchLabels:
              minikafka-client: "true"
        - namespaceSelector:
            matchLabels:
              minikafka-client: "true"
      ports:
        - port: 9092
        - port: 8080
    # Prometheus.
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
      ports:
        - port: 8080
