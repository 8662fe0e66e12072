apiVersion: v1
kind: ServiceAccount
metadata:
  name: minikafka
