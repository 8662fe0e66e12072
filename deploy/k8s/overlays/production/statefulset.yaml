apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: minikafka
spec:
  template:
    spec:
      containers:
        - name: minikafka
          startupProbe:
            httpGet:
              scheme: HTTPS
          readinessProbe:
            httpGet:
              scheme: HTTPS
          livenessProbe:
            httpGet:
              scheme: HTTPS
          # A pod that stays within its memory request is among the last to be evicted.
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
          # No subPath: such mounts do not receive rotated Secrets.
          volumeMounts:
            - name: tls
              mountPath: /etc/minikafka/tls
              readOnly: true
            - name: admin
              mountPath: /etc/minikafka/admin
              readOnly: true
      volumes:
        - name: tls
          secret:
            secretName: minikafka-tls
            defaultMode: 288 # 0440
        - name: admin
          secret:
            secretName: minikafka-admin
            defaultMode: 288 # 0440
