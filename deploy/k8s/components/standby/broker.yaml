# A standby that has caught up is ready, so that updates and drains can tell when to go on. The
# Service therefore has both brokers. The standby relays its connections to the leader.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: minikafka
spec:
  replicas: 2
  template:
    metadata:
      labels:
        # For the production overlay's NetworkPolicy: the standby connects to the leader.
        minikafka-client: "true"
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: minikafka
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: minikafka
      containers:
        - name: minikafka
          resources:
            requests:
              memory: 512Mi
              ephemeral-storage: 8Gi
            limits:
              memory: 512Mi
      volumes:
        # Only a cache.
        - name: data
          emptyDir:
            sizeLimit: 8Gi
  volumeClaimTemplates: null
