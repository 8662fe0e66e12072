# Two brokers that keep all data in a bucket. Needs components/bucket and two machines; see
# docs/operate/kustomize.md#cluster-on-a-bucket.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../standby
configMapGenerator:
  - name: minikafka-settings
    behavior: merge
    literals:
      # The broker expands the variable. The invalid default stops the start, where an empty one
      # would start a single broker without a volume.
      - MINIKAFKA_CLUSTER_PEERS=${MINIKAFKA_BUCKET_URL:s3://}
