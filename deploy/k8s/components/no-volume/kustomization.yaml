# A single broker without a persistent volume. Each new pod restores from the bucket, so a pod that
# is killed loses about a minute of records. Needs components/bucket; see docs/operate/kubernetes.md#without-a-persistent-volume.
# Prefer components/bucket-cluster, which loses nothing.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
  - name: minikafka-settings
    behavior: merge
    literals:
      - MINIKAFKA_BUCKET_REQUIRE_OWNERSHIP=true
      # Also how long the last recovery point is retried. The grace period must hold it twice.
      - MINIKAFKA_SHUTDOWN_FLUSH_TIMEOUT_MS=60000
      # The default is derived from the node's disk, not from the pod's request.
      - MINIKAFKA_BUCKET_CACHE_BYTES=2GiB
patches:
  - path: broker.yaml
