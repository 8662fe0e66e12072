# Three storage nodes and two brokers, with mutual TLS between them; see docs/operate/kustomize.md#cluster.
# Clients need no login. For production, use the same component with overlays/production.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../../components/cluster
configMapGenerator:
  - name: minikafka-settings
    behavior: merge
    literals:
      # Every pod has full access. Unlike switching security off, this cannot open secured data.
      - MINIKAFKA_HOST=0.0.0.0
