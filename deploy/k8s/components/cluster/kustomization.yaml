# Turns the single broker into a cluster. Needs three machines and the Secrets minikafka-storage-tls
# and minikafka-broker-tls; see docs/operate/kustomize.md#cluster.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - storage-service.yaml
  - storage.yaml
  - disruption-budget.yaml
  - network-policy.yaml
components:
  - ../standby
configMapGenerator:
  - name: minikafka-settings
    behavior: merge
    literals:
      - MINIKAFKA_CLUSTER_PEERS=minikafka-storage-0.minikafka-storage,minikafka-storage-1.minikafka-storage,minikafka-storage-2.minikafka-storage
      - MINIKAFKA_CLUSTER_TLS_CERT_FILE=/etc/minikafka/cluster/tls.crt
      - MINIKAFKA_CLUSTER_TLS_KEY_FILE=/etc/minikafka/cluster/tls.key
      - MINIKAFKA_CLUSTER_TLS_CA_FILE=/etc/minikafka/cluster/ca.crt
patches:
  - path: broker.yaml
  - target:
      kind: NetworkPolicy
      name: minikafka-brokers
    patch: |-
      - op: add
        path: /spec/egress/0/to/-
        value:
          podSelector:
            matchLabels:
              app.kubernetes.io/name: minikafka-storage
