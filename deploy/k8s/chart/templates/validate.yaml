{{- /* Rules that span several values. In the schema, their errors would not say what to do. */}}
{{- $name := include "minikafka.name" . }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,39}$" $name) }}
{{- fail (printf "choose another release name: %s must start with a letter, and have no dot and at most 40 characters" $name) }}
{{- end }}

{{- /* Without a default, an upgrade that has lost its values cannot open the broker. */}}
{{- if not (kindIs "bool" .Values.auth.enabled) }}
{{- $hint := .Release.IsUpgrade | ternary "Pass all of this release's values, which 'helm get values' shows. If they lack it, the release is open. " "" }}
{{- fail (printf "auth.enabled is required. %sSet auth.enabled=true to require a login, or auth.enabled=false to let anyone who reaches the broker read and delete all data" $hint) }}
{{- end }}

{{- range $key, $tag := dict "image.tag" .Values.image.tag "cluster.storage.image.tag" .Values.cluster.storage.image.tag }}
{{- if include "minikafka.isAmbiguous" (list $tag 99) }}
{{- $set := eq $key "image.tag" | ternary $name (print $name "-storage") }}
{{- $live := include "minikafka.lookup" (list $ "apps/v1" "StatefulSet" $set) }}
{{- if not (regexMatch (printf `"image":"[^"]*:%s"` (toJson $tag)) $live) }}
{{- fail (printf "Helm has read %s as the number %s, which may not be what you typed. Quote it" $key (toJson $tag)) }}
{{- end }}
{{- end }}
{{- end }}

{{- $applied := include "minikafka.lookup" (list . "v1" "ConfigMap" (print $name "-apply")) | fromJson | dig "data" "minikafka.yaml" "" }}
{{- include "minikafka.checkNames" (list .Values.apply.file "apply.file" (print $applied "\n")) }}

{{- with .Values.tls }}
{{- if and .enabled (eq (empty .existingSecret) (empty .issuerRef)) }}
{{- fail "tls.enabled needs either tls.existingSecret or tls.issuerRef" }}
{{- else if and (not .enabled) (or .existingSecret .issuerRef) }}
{{- fail "tls.existingSecret and tls.issuerRef need tls.enabled=true" }}
{{- end }}
{{- end }}

{{- if and .Values.auth.existingSecret (not .Values.auth.enabled) }}
{{- fail "auth.existingSecret needs auth.enabled=true" }}
{{- end }}

{{- with .Values.auth.sso }}
{{- if and (or .issuer .clientId .existingSecret) (not (and .issuer .clientId .existingSecret $.Values.auth.enabled)) }}
{{- fail "auth.sso needs issuer, clientId and existingSecret, and auth.enabled=true" }}
{{- end }}
{{- end }}

{{- with .Values.bucket }}
{{- $provider := include "minikafka.provider" $ }}
{{- $access := print $provider " " .credentials }}
{{- $azure := .azure }}
{{- $hasAzure := or $azure.account $azure.clientId $azure.tenantId }}
{{- if and (not .url) (eq (include "minikafka.mode" $) "no-volume") }}
{{- fail "persistence.enabled=false needs bucket.url, or each new pod would lose all data" }}
{{- else if and (not .url) (or .restore .existingSecret .endpoint .region .roleArn $hasAzure) }}
{{- fail "the bucket's other values need bucket.url" }}
{{- else if and (has $provider (list "az" "gs")) (or .region .endpoint .roleArn (eq .credentials "webIdentity")) }}
{{- fail "bucket.region, bucket.endpoint, bucket.roleArn and bucket.credentials=webIdentity are only for s3://" }}
{{- else if eq $access "s3 workloadIdentity" }}
{{- fail "bucket.credentials=workloadIdentity is for az:// and gs://; on AWS, use role or webIdentity" }}
{{- else if and $hasAzure (or (ne $provider "az") (eq .credentials "secret")) }}
{{- fail "bucket.azure needs az:// and bucket.credentials=workloadIdentity or role; a Secret's connection string names the account itself" }}
{{- else if and (eq $access "az workloadIdentity") (not (and $azure.account $azure.clientId $azure.tenantId)) }}
{{- fail "bucket.credentials=workloadIdentity needs bucket.azure.account, clientId and tenantId" }}
{{- else if and (eq $access "az role") (not $azure.account) }}
{{- fail "bucket.credentials=role needs bucket.azure.account" }}
{{- else if and (.google).serviceAccount (ne $access "gs workloadIdentity") }}
{{- fail "bucket.google.serviceAccount needs gs:// and bucket.credentials=workloadIdentity" }}
{{- else if and (eq $provider "s3") (not (or .region .endpoint)) }}
{{- fail "bucket.url needs bucket.region or bucket.endpoint" }}
{{- else if eq (empty .roleArn) (eq .credentials "webIdentity") }}
{{- fail "bucket.credentials=webIdentity and bucket.roleArn need each other" }}
{{- else if and .restore (include "minikafka.hasStorageNodes" $) }}
{{- fail "bucket.restore is not for a cluster with storage nodes; docs/recover/restore-archive.md shows how to restore one" }}
{{- end }}
{{- end }}

{{- $onBucket := eq .Values.cluster.backend "bucket" }}
{{- if $onBucket }}
{{- $memory := .Values.resources.limits.memory }}
{{- $unit := regexFind "[A-Za-z]+" $memory }}
{{- $mebibytes := get (dict "M" 0.9536 "Mi" 1 "G" 953.6 "Gi" 1024) $unit | default 1e6 | mulf (trimSuffix $unit $memory) }}
{{- $storage := .Values.cluster.storage }}
{{- if not .Values.cluster.enabled }}
{{- fail "cluster.backend=bucket needs cluster.enabled=true" }}
{{- else if not .Values.bucket.url }}
{{- fail "cluster.backend=bucket needs bucket.url" }}
{{- else if lt $mebibytes 512.0 }}
{{- fail "cluster.backend=bucket needs a resources.limits.memory of at least 512Mi" }}
{{- else if or .Values.cluster.tls.issuerRef $storage.storageClass $storage.extraEnv (ne (print $storage.nodes " " $storage.size) "3 50Gi") }}
{{- fail "cluster.backend=bucket has no storage nodes, so remove cluster.storage and cluster.tls; tls.enabled also covers the connections between brokers" }}
{{- end }}
{{- end }}

{{- with .Values.external }}
{{- $admitsAll := and (eq .type "LoadBalancer") (not .loadBalancerSourceRanges) }}
{{- if not .enabled }}
{{- else if not .host }}
{{- fail "external.enabled needs external.host, the address to which Kafka clients reconnect" }}
{{- else if and (ne .type "ClusterIP") (not $.Values.auth.enabled) }}
{{- fail (printf "a %s needs auth.enabled=true, because anyone who reaches a node can connect to its node ports, which source ranges do not cover. Or use external.type=ClusterIP behind your own proxy" .type) }}
{{- else if and $admitsAll .http }}
{{- fail "a LoadBalancer with external.http needs external.loadBalancerSourceRanges, such as [203.0.113.0/24], because metrics have no login. Or set external.http=false" }}
{{- else if and $admitsAll (not $.Values.tls.enabled) }}
{{- fail "a LoadBalancer may be reachable from the internet, so it needs tls.enabled=true, or external.loadBalancerSourceRanges, such as [203.0.113.0/24]" }}
{{- end }}
{{- end }}

{{- /* These would bypass the checks in data-location.yaml, or disagree with probes and Services. */}}
{{- $reserved := dict
  "MINIKAFKA_BUCKET_URL" "use bucket.url"
  "MINIKAFKA_CLUSTER_ID" "use cluster.id"
  "MINIKAFKA_CLUSTER_PEERS" "use cluster.enabled"
  "MINIKAFKA_CLUSTER_SETTINGS_VERSION" "use cluster.settingsVersion"
  "MINIKAFKA_DATA_DIR" "the data must stay on its volume"
  "MINIKAFKA_DEPLOYMENT_NAME" "a copy of these values would share it; to move data, use deployment.takeOver"
  "MINIKAFKA_PORT" "the Services use port 9092"
  "MINIKAFKA_SECURITY_ENABLED" "use auth.enabled"
  "MINIKAFKA_TLS_CERT_FILE" "use tls.enabled"
  "QUARKUS_HTTP_PORT" "the Services use port 8080" }}
{{- $variables := keys .Values.settings }}
{{- /* Data that had a bucket needs this value to start without one. */}}
{{- if and (not .Values.bucket.url) (eq (toString (get .Values.settings "MINIKAFKA_BUCKET_URL")) "none") }}
{{- $variables = without $variables "MINIKAFKA_BUCKET_URL" }}
{{- end }}
{{- range .Values.extraEnv }}
{{- $variables = append $variables .name }}
{{- end }}
{{- range $variables }}
{{- if hasKey $reserved . }}
{{- fail (printf "%s cannot be set directly: %s" . (get $reserved .)) }}
{{- else if and $onBucket (regexMatch "^MINIKAFKA_(CLUSTER_(REPLICAS|LEDGERS_PATH|CONNECT_TIMEOUT_MS|TLS_.*)|BUCKET_REQUIRE_OWNERSHIP)$" .) }}
{{- fail (printf "%s does not apply with cluster.backend=bucket; remove it" .) }}
{{- else if and (not $onBucket) (eq . "MINIKAFKA_CLUSTER_WRITE_INTERVAL_MS") }}
{{- fail (printf "%s needs cluster.backend=bucket" .) }}
{{- end }}
{{- end }}
