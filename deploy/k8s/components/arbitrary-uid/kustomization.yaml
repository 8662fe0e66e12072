# For clusters that assign the user and fsGroup themselves, such as OpenShift.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target:
      kind: StatefulSet
      name: minikafka(-storage)?
    patch: |-
      - op: remove
        path: /spec/template/spec/securityContext/runAsUser
      - op: remove
        path: /spec/template/spec/securityContext/runAsGroup
      - op: remove
        path: /spec/template/spec/securityContext/fsGroup
  - target:
      kind: CronJob
      name: minikafka-backup
    patch: |-
      - op: remove
        path: /spec/jobTemplate/spec/template/spec/securityContext/runAsUser
      - op: remove
        path: /spec/jobTemplate/spec/template/spec/securityContext/runAsGroup
      - op: remove
        path: /spec/jobTemplate/spec/template/spec/securityContext/fsGroup
