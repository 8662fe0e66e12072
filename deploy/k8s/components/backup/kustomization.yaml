# A nightly backup to a volume of its own; see docs/operate/kubernetes.md#schedule-backups.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - volume.yaml
  - cronjob.yaml
