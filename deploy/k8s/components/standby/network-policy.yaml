# Brokers can reach only the cluster and DNS. This blocks OAuth key servers and schema registries;
# docs/operate/kubernetes.md#outgoing-connections shows how to allow them.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: minikafka-brokers
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: minikafka
  policyTypes:
    - Egress
  egress:
    # A standby relays its connections to the leader.
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: minikafka
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
