# Lets a single broker or a cluster use an S3-compatible bucket. Needs the Secret minikafka-bucket and
# the settings MINIKAFKA_BUCKET_URL and AWS_REGION; see docs/operate/kustomize.md#bucket.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network-policy.yaml
configMapGenerator:
  - name: minikafka-settings
    behavior: merge
    literals:
      # Files, unlike variables, follow changes of the Secret.
      - AWS_ACCESS_KEY_ID_FILE=/etc/minikafka/bucket/AWS_ACCESS_KEY_ID
      - AWS_SECRET_ACCESS_KEY_FILE=/etc/minikafka/bucket/AWS_SECRET_ACCESS_KEY
patches:
  - path: broker.yaml
