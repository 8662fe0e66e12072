# Gives the pod its own name; also while it recovers.
apiVersion: v1
kind: Service
metadata:
  name: minikafka-headless
  labels:
    app.kubernetes.io/component: headless
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - name: data
      port: 9092
      targetPort: data
    - name: http
      port: 8080
      targetPort: http
