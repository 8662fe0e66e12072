apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: minikafka
spec:
  template:
    spec:
      containers:
        - name: minikafka
          volumeMounts:
            - name: cluster-tls
              mountPath: /etc/minikafka/cluster
              readOnly: true
      volumes:
        - name: cluster-tls
          secret:
            secretName: minikafka-broker-tls
            defaultMode: 288 # 0440
