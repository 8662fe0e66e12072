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
          secret: null
          projected:
            defaultMode: 288 # 0440
            sources:
              # Kubernetes' own API does not accept a token with this audience.
              - serviceAccountToken:
                  audience: sts.amazonaws.com
                  path: token
