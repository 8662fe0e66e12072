apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: minikafka
spec:
  template:
    spec:
      containers:
        - name: minikafka
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
            limits:
              memory: 512Mi
