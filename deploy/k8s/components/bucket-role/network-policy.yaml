# Brokers may ask their node for a role's keys.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: minikafka-bucket-role
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: minikafka
  policyTypes:
    - Egress
  egress:
    - to:
        # The EKS Pod Identity Agent
        - ipBlock:
            cidr: 169.254.170.23/32
        - ipBlock:
            cidr: fd00:ec2::23/128
        # EC2 instance metadata
        - ipBlock:
            cidr: 169.254.169.254/32
        - ipBlock:
            cidr: fd00:ec2::254/128
      ports:
        - port: 80
