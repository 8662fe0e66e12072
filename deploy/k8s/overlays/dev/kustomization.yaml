# A small broker without TLS or authentication.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
configMapGenerator:
  - name: minikafka-settings
    behavior: merge
    literals:
      # Every pod has full access. Unlike switching security off, this cannot open secured data.
      - MINIKAFKA_HOST=0.0.0.0
      - MINIKAFKA_LOG_RETENTION_MS=7d
      - MINIKAFKA_SHUTDOWN_DELAY_MS=0
patches:
  - path: statefulset.yaml
  - target:
      kind: StatefulSet
    patch: |-
      - op: replace
        path: /spec/volumeClaimTemplates/0/spec/resources/requests/storage
        value: 2Gi
