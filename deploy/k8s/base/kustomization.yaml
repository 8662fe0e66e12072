# One broker with its volume and Services. A new one starts only if an overlay says who can connect:
# overlays/production adds TLS and authentication, and overlays/dev lets every pod in.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
  - includeSelectors: true
    includeTemplates: true
    pairs:
      app.kubernetes.io/name: minikafka
resources:
  - service.yaml
  - service-headless.yaml
  - statefulset.yaml
configMapGenerator:
  - name: minikafka-settings
    literals:
      # Kafka clients reconnect to this name; the broker expands the variable.
      # Change it if an overlay renames the Service.
      - MINIKAFKA_ADVERTISED_HOST=minikafka.${POD_NAMESPACE}.svc
      # Time for endpoints to forget the pod before its ports close.
      - MINIKAFKA_SHUTDOWN_DELAY_MS=5000
      # Outside a cluster, only pod 0 may start.
      - MINIKAFKA_STATEFULSET_POD=${POD_NAME:}
      # The owner of the data, so that a copy in another namespace or Kubernetes cluster cannot use it.
      # A second StatefulSet in the same namespace needs another name.
      - MINIKAFKA_DEPLOYMENT_NAME=${POD_NAMESPACE}/minikafka
      - MINIKAFKA_DEPLOYMENT_FINGERPRINT_FILE=/etc/minikafka/kubernetes/ca.crt
