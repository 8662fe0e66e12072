# Replaces the Secret of components/bucket, which must come first, by EKS Pod Identity or the node's
# instance role; see docs/operate/kubernetes.md#pod-identity-or-an-instance-role.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network-policy.yaml
  - service-account.yaml
configMapGenerator:
  - name: minikafka-settings
    behavior: merge
    literals:
      # Keys would take precedence. An empty value counts as unset.
      - AWS_ACCESS_KEY_ID_FILE=
      - AWS_SECRET_ACCESS_KEY_FILE=
patches:
  - path: broker.yaml
