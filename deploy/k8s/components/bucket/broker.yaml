apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: minikafka
spec:
  template:
    spec:
      # Includes the time for the last recovery point.
      terminationGracePeriodSeconds: 90
      containers:
        - name: minikafka
          volumeMounts:
            - name: bucket
              mountPath: /etc/minikafka/bucket
              readOnly: true
      volumes:
        - name: bucket
          secret:
            secretName: minikafka-bucket
            defaultMode: 288 # 0440
