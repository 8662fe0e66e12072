# TLS, authentication, network isolation and monitoring. Needs the Prometheus Operator and the
# Secrets minikafka-tls and minikafka-admin; see docs/operate/kustomize.md#production.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
  - ../../monitoring
  - network-policy.yaml
configMapGenerator:
  - name: minikafka-settings
    behavior: merge
    literals:
      - MINIKAFKA_TLS_CERT_FILE=/etc/minikafka/tls/tls.crt
      - MINIKAFKA_TLS_KEY_FILE=/etc/minikafka/tls/tls.key
      - MINIKAFKA_SECURITY_ENABLED=true
      - MINIKAFKA_SECURITY_ADMIN_PASSWORD_FILE=/etc/minikafka/admin/password
      - QUARKUS_LOG_CONSOLE_JSON_ENABLED=true
      # For commands run with kubectl exec.
      - MINIKAFKA_CA_FILE=/etc/minikafka/tls/ca.crt
      - MINIKAFKA_TLS_SERVER_NAME=minikafka
      - MINIKAFKA_USER=admin
      - MINIKAFKA_PASSWORD_FILE=/etc/minikafka/admin/password
patches:
  - path: statefulset.yaml
  - target:
      kind: ServiceMonitor
      name: minikafka
    patch: |-
      - op: add
        path: /spec/endpoints/0/scheme
        value: https
      - op: add
        path: /spec/endpoints/0/tlsConfig
        value:
          serverName: minikafka
          ca:
            secret:
              name: minikafka-tls
              # Not every TLS Secret has ca.crt.
              key: tls.crt
