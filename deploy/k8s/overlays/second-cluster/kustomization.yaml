# Two more brokers, as a cluster of their own on the storage nodes of overlays/cluster. Apply it in
# another namespace, whose name becomes the cluster ID; see docs/operate/kustomize.md#a-second-cluster.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../cluster
components:
  - ../../components/shared-storage
