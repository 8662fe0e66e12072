apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: minikafka
spec:
  template:
    spec:
      containers:
        - name: minikafka
          envFrom:
            - configMapRef:
                name: minikafka-settings
          env:
            - name: MINIKAFKA_SHUTDOWN_DELAY_MS
              value: "0"
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
            limits:
              memory: 512Mi
