# A small broker without TLS or authentication.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
configMapGenerator:
  - name: minikafka-settings
    literals:
      - MINIKAFKA_LOG_RETENTION_MS=7d
patches:
  - path: statefulset.yaml
  - target:
      kind: StatefulSet
    patch: |-
      - op: replace
        path: /spec/volumeClaimTemplates/0/spec/resources/requests/storage
        value: 2Gi
