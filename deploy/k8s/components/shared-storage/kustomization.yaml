# Goes after components/cluster. Removes its storage nodes, and uses those of a cluster in another
# namespace; see docs/operate/kustomize.md#a-second-cluster.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network-policy.yaml
configMapGenerator:
  - name: minikafka-settings
    behavior: merge
    literals:
      # Each cluster on the storage nodes needs an ID of its own.
      - MINIKAFKA_CLUSTER_ID=${POD_NAMESPACE}
patches:
  - path: broker.yaml
  - target:
      name: minikafka-storage
    patch: |-
      $patch: delete
      apiVersion: v1
      kind: Service
      metadata:
        name: minikafka-storage
