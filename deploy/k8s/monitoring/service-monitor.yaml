apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: minikafka
spec:
  # Only one of the two Services, or the pod would be scraped twice.
  selector:
    matchLabels:
      app.kubernetes.io/name: minikafka
      app.kubernetes.io/component: headless
  # The rules and the dashboard expect job="minikafka".
  jobLabel: app.kubernetes.io/name
  endpoints:
    - port: http
      path: /q/metrics
      interval: 30s
      # The default instance is the pod's IP address, which changes when the pod is replaced.
      relabelings:
        - action: replace
          sourceLabels: [namespace, pod]
          separator: /
          targetLabel: instance
---
# Finds no target unless components/cluster is installed. Storage nodes serve plain HTTP.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: minikafka-storage
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: minikafka-storage
  # The rules expect job="minikafka-storage".
  jobLabel: app.kubernetes.io/name
  endpoints:
    - port: http
      path: /q/metrics
      interval: 30s
      relabelings:
        - action: replace
          sourceLabels: [namespace, pod]
          separator: /
          targetLabel: instance
