# Replaces the Secret of components/bucket, which must come first, by a role that the broker assumes
# with its service account's token. Needs the setting AWS_ROLE_ARN; see docs/operate/kubernetes.md#web-identity.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - service-account.yaml
configMapGenerator:
  - name: minikafka-settings
    behavior: merge
    literals:
      - AWS_WEB_IDENTITY_TOKEN_FILE=/etc/minikafka/bucket/token
      # Keys would take precedence. An empty value counts as unset.
      - AWS_ACCESS_KEY_ID_FILE=
      - AWS_SECRET_ACCESS_KEY_FILE=
patches:
  - path: broker.yaml
