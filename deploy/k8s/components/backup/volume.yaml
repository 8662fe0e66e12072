apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: minikafka-backups
spec:
  accessModes:
    - ReadWriteOnce
  resources:
    requests:
      # KEEP archives of a full broker, and the one that is being written.
      storage: 80Gi
