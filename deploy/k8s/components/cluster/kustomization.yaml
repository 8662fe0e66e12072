# Turns the single broker into a cluster. Needs three machines and the Secrets minikafka-storage-tls
# and minikafka-broker-tls; see docs/operate/kubernetes.md#cluster.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - storage-service.yaml
  - storage.yaml
  - disruption-budgets.yaml
  - network-policies.yaml
configMapGenerator:
  - name: minikafka-settings
    behavior: merge
    literals:
      - MINIKAFKA_CLUSTER_PEERS=minikafka-storage-0.minikafka-storage,minikafka-storage-1.minikafka-storage,minikafka-storage-2.minikafka-storage
      - MINIKAFKA_CLUSTER_TLS_CERT_FILE=/etc/minikafka/cluster/tls.crt
      - MINIKAFKA_CLUSTER_TLS_KEY_FILE=/etc/minikafka/cluster/tls.key
      - MINIKAFKA_CLUSTER_TLS_CA_FILE=/etc/minikafka/cluster/ca.crt
      # A standby reaches the leader by this name.
      - MINIKAFKA_CLUSTER_ADMIN_ADDRESS=${POD_NAME}.minikafka-headless.${POD_NAMESPACE}.svc:8080
      # Half of the cache volume: segments cannot be evicted until a snapshot has archived them.
      - MINIKAFKA_CLUSTER_CACHE_BYTES=4GiB
patches:
  - path: broker.yaml
