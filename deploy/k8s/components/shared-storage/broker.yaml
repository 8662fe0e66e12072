apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: minikafka
spec:
  template:
    spec:
      # Storage nodes advertise names without a namespace. Here they run in the namespace events.
      dnsConfig:
        searches:
          - events.svc.cluster.local
