# Brokers may reach DNS, and HTTPS on any address, because a provider's addresses change. Other
# connections need a policy of their own; see docs/operate/kubernetes.md#outgoing-connections.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: minikafka-bucket
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: minikafka
  policyTypes:
    - Egress
  egress:
    - ports:
        - port: 443
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
