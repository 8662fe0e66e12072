apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: minikafka
spec:
  template:
    spec:
      serviceAccountName: minikafka
      volumes:
        - name: bucket
          secret:
            optional: true
