# Names the storage pods. They must find each other before they can become ready.
apiVersion: v1
kind: Service
metadata:
  name: minikafka-storage
  labels:
    app.kubernetes.io/name: minikafka-storage
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: minikafka-storage
  ports:
    - name: zookeeper
      port: 2181
    - name: quorum
      port: 2182
    - name: election
      port: 2183
    - name: bookie
      port: 2184
    - name: http
      port: 8080
