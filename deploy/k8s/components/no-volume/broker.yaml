apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: minikafka
spec:
  template:
    spec:
      # The broker drains, uploads its last recovery point and then fsyncs.
      terminationGracePeriodSeconds: 180
      containers:
        - name: minikafka
          resources:
            requests:
              ephemeral-storage: 10Gi
      volumes:
        # No sizeLimit: Kubernetes enforces it by evicting the pod. The volume grows when the bucket
        # is down, which is when an eviction would lose the most.
        - name: data
          emptyDir: {}
  volumeClaimTemplates: null
