# docs/operate/helm.md has examples. NAME is the release's name if that contains "minikafka", and otherwise
# RELEASE-minikafka.

image:
  # There is no published image. Build one, and push it to your registry.
  repository: minikafka
  # The default is the chart's appVersion. Quote a tag that looks like a number.
  tag: ""
  pullPolicy: ""
imagePullSecrets: []

# The broker's settings as variables, such as MINIKAFKA_LOG_RETENTION_MS: 30d; see docs/reference/settings.md.
settings: {}

# Each broker sizes itself from its memory limit. What is not heap serves reads as page cache.
resources:
  requests:
    cpu: 250m
    # The default is the memory limit, so that the pod is among the last to be evicted.
    # memory: 1Gi
  limits:
    memory: 1Gi

# A single broker's volume. A cluster ignores these values.
persistence:
  # Without a volume, each new pod restores from the bucket, and a killed pod loses about a minute.
  # Prefer a cluster with the backend "bucket", which needs no volume either and loses nothing.
  enabled: true
  size: 10Gi
  storageClass: ""

bucket:
  # s3://BUCKET/PREFIX, az://CONTAINER/PREFIX or gs://BUCKET/PREFIX turns the bucket on. Each release
  # needs a prefix of its own.
  url: ""
  # secret; role (EKS Pod Identity, or the identity of the node); webIdentity for s3://; or
  # workloadIdentity for az:// and gs://.
  credentials: secret
  # The default is NAME-bucket. Its keys are AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY for s3://,
  # AZURE_STORAGE_CONNECTION_STRING for az://, and key.json for gs://.
  existingSecret: ""
  # Only for s3://: the region, the URL of a server other than AWS, and the role of webIdentity.
  region: ""
  endpoint: ""
  roleArn: ""
  # Only for az:// without a Secret. With role, a clientId selects a user-assigned identity.
  azure:
    account: ""
    clientId: ""
    tenantId: ""
  google:
    # With workloadIdentity, the email of an IAM service account to act as. Without one, grant the
    # role to the Kubernetes service account NAME.
    serviceAccount: ""
  # Makes an empty prefix an error, and lets a single broker and a cluster convert into each other.
  # A broker restores its own release's data without it.
  restore: false

# Data belongs to one release, in one namespace of one Kubernetes cluster.
deployment:
  # Takes another release's data, and stops its brokers. The refused broker logs this value, which works once.
  takeOver: ""

cluster:
  enabled: false
  # Where the log is: bookkeeper runs storage nodes with volumes, and bucket needs only bucket.url.
  backend: bookkeeper
  id: minikafka
  brokers: 2
  # Each broker's cache on its node's disk. The pod requests twice as much.
  cacheGiB: 4
  # Whether pods of one kind need different machines. Turn it off only for a trial.
  antiAffinity: true
  # Changes need no version. A higher one forces the shared settings at the next takeover.
  settingsVersion: 0
  # The remaining values are only for the backend bookkeeper.
  # Mutual TLS within the cluster uses the Secrets NAME-broker-tls and NAME-storage-tls. Helm
  # generates them if they are missing.
  tls:
    # A cert-manager CA issuer for them instead. Every certificate of that CA can read all data.
    issuerRef: {}
  storage:
    nodes: 3
    image:
      # The defaults are image.repository with "-storage" appended, and image.tag.
      repository: ""
      tag: ""
    size: 50Gi
    storageClass: ""
    resources:
      requests:
        cpu: 250m
      limits:
        memory: 1Gi
    extraEnv: []

# TLS for clients. It needs either existingSecret or issuerRef.
tls:
  enabled: false
  # A Secret with tls.crt, tls.key and optionally ca.crt.
  existingSecret: ""
  # A cert-manager issuer, such as {name: internal-ca, kind: ClusterIssuer}.
  issuerRef: {}
  # A name in the certificate, which Jobs and Prometheus verify. The default is NAME.
  serverName: ""

auth:
  # Required. true demands a login, and turns the audit trail on. With false, anyone who reaches the
  # broker can read and delete all data.
  # enabled: true
  # A Secret with the key "password" for the superuser admin. By default Helm generates NAME-admin.
  existingSecret: ""
  # Single sign-on for the console; see docs/operate/single-sign-on.md.
  sso:
    # The URL of an OpenID Connect provider turns it on.
    issuer: ""
    clientId: ""
    # A Secret with the key "client-secret".
    existingSecret: ""

# A second Service and listener, for clients outside Kubernetes.
external:
  enabled: false
  # LoadBalancer and NodePort need auth. A LoadBalancer also needs tls or loadBalancerSourceRanges.
  # ClusterIP is for your own TCP proxy.
  type: LoadBalancer
  # The address that those clients use. With NodePort, the port is the node port.
  host: ""
  port: 9094
  # Whether the Service also has port 8080: gRPC, the console, and metrics, which need no password.
  # A LoadBalancer then always needs loadBalancerSourceRanges.
  http: false
  annotations: {}
  loadBalancerSourceRanges: []

networkPolicy:
  # Admits only pods and namespaces labelled minikafka-client=true, and limits outgoing connections.
  enabled: false
  monitoringNamespace: monitoring
  # Further egress rules for the brokers, such as for an OAuth key server or a schema registry.
  egress: []

# ServiceMonitors and alert rules for the Prometheus Operator, and a dashboard for Grafana's sidecar.
monitoring:
  enabled: false
  # The labels by which your Prometheus selects ServiceMonitors and rules.
  labels: {}
  # The rules and the dashboard cover all releases, so one release is enough for them.
  rules: true
  dashboard: true
  # The key of the TLS Secret that Prometheus trusts. With ca.crt, no scrape fails during a renewal.
  caKey: tls.crt

backup:
  enabled: false
  # In UTC.
  schedule: 0 2 * * *
  keep: 7
  # The volume holds the kept archives and the one that is being written.
  size: 80Gi
  storageClass: ""

# Only for helm template, which then renders a restore Job; see docs/recover/restore-archive.md.
restore:
  # The file name of an archive on the backups' volume, or "bucket".
  from: ""
  # Options of "minikafka backup restore", such as ["--no-claim"].
  flags: []

# A Job runs "minikafka apply" after each install, upgrade and rollback.
apply:
  # The file's contents, as text. Without the |, Helm parses them first, and hides a repeated key.
  # file: |
  #   topics:
  #     - {name: orders, partitions: 6}
  #     - {name: mails, queue: true}
  #   groups:
  #     - {name: mailers, topics: [orders], start: earliest}
  # The contents of the schema files that it names, by file name.
  schemaFiles: {}
  # Such as ["--prune-sections=users,acls"], which revokes what the file no longer names.
  flags: []
  # Secrets with passwords. The Job sees each key as /secrets/SECRET/KEY.
  secrets: []

# For all Jobs, including backups.
jobs:
  # The defaults are 256Mi of memory, a request of 100m CPU, and the brokers' CPU limit if they have one.
  resources: {}

# For the brokers' pods.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# For all pods.
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
# Set it if Kubernetes assigns the user and fsGroup, as OpenShift does.
arbitraryUid: false
