# The two brokers of components/cluster and components/bucket-cluster. Do not add it yourself: it
# removes the persistent volume.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - disruption-budget.yaml
  - network-policy.yaml
configMapGenerator:
  - name: minikafka-settings
    behavior: merge
    literals:
      # A standby reaches the leader by this name.
      - MINIKAFKA_CLUSTER_ADMIN_ADDRESS=${POD_NAME}.minikafka-headless.${POD_NAMESPACE}.svc:8080
      # Half of the cache volume: segments cannot be evicted until a snapshot has archived them.
      - MINIKAFKA_CLUSTER_CACHE_BYTES=4GiB
      # A quarter of that volume. The broker sees the node's disk, not the volume's limit.
      - MINIKAFKA_BUCKET_CACHE_BYTES=2048MiB
patches:
  - path: broker.yaml
