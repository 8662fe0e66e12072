{{/* A container's env entries, from a dict. A value that is itself a dict is a configMapKeyRef. */}}
{{- define "minikafka.env" -}}
{{- range $name, $value := . }}
{{- if kindIs "map" $value }}
- name: {{ $name }}
  valueFrom:
    configMapKeyRef: {{ toJson $value }}
{{- else if not (kindIs "invalid" $value) }}
- name: {{ $name }}
  value: {{ include "minikafka.text" $value | quote }}
{{- end }}
{{- end }}
{{- end }}

{{/* What commands need, in Jobs and under kubectl exec. */}}
{{- define "minikafka.commandSettings" -}}
{{- if .Values.tls.enabled }}
MINIKAFKA_CA_FILE: /etc/minikafka/tls/ca.crt
MINIKAFKA_TLS_CERT_FILE: /etc/minikafka/tls/tls.crt
MINIKAFKA_TLS_SERVER_NAME: {{ include "minikafka.tlsServerName" . | quote }}
{{- end }}
{{- if .Values.auth.enabled }}
MINIKAFKA_USER: admin
MINIKAFKA_PASSWORD_FILE: /etc/minikafka/admin/password
{{- end }}
{{- end }}

{{- define "minikafka.bucketAccess" -}}
{{- $bucket := .Values.bucket }}
{{- $provider := include "minikafka.provider" . }}
{{- with $bucket.region }}
AWS_REGION: {{ quote . }}
{{- end }}
{{- with $bucket.endpoint }}
AWS_ENDPOINT_URL_S3: {{ quote . }}
{{- end }}
{{- range $key, $variable := dict "account" "AZURE_STORAGE_ACCOUNT" "clientId" "AZURE_CLIENT_ID" "tenantId" "AZURE_TENANT_ID" }}
{{- with get $bucket.azure $key }}
{{ $variable }}: {{ quote . }}
{{- end }}
{{- end }}
{{- $access := print $provider " " $bucket.credentials }}
{{- if eq $access "az secret" }}
AZURE_STORAGE_CONNECTION_STRING_FILE: /etc/minikafka/bucket/AZURE_STORAGE_CONNECTION_STRING
{{- else if eq $access "az workloadIdentity" }}
AZURE_FEDERATED_TOKEN_FILE: /etc/minikafka/bucket/token
{{- else if eq $access "gs secret" }}
GOOGLE_APPLICATION_CREDENTIALS: /etc/minikafka/bucket/key.json
{{- else if eq $access "s3 secret" }}
AWS_ACCESS_KEY_ID_FILE: /etc/minikafka/bucket/AWS_ACCESS_KEY_ID
AWS_SECRET_ACCESS_KEY_FILE: /etc/minikafka/bucket/AWS_SECRET_ACCESS_KEY
{{- else if eq $access "s3 webIdentity" }}
AWS_ROLE_ARN: {{ quote $bucket.roleArn }}
AWS_WEB_IDENTITY_TOKEN_FILE: /etc/minikafka/bucket/token
{{- end }}
{{- end }}

{{/* The settings that follow from the values. The broker expands ${VARIABLE}. */}}
{{- define "minikafka.brokerSettings" -}}
{{- $name := include "minikafka.name" . -}}
MINIKAFKA_ADVERTISED_HOST: {{ $name }}.${POD_NAMESPACE}.svc
MINIKAFKA_SHUTDOWN_DELAY_MS: 5000
MINIKAFKA_STATEFULSET_POD: ${POD_NAME:}
MINIKAFKA_DEPLOYMENT_NAME: ${POD_NAMESPACE}/{{ $name }}
MINIKAFKA_DEPLOYMENT_FINGERPRINT_FILE: /etc/minikafka/kubernetes/ca.crt
{{- with .Values.deployment.takeOver }}
MINIKAFKA_DEPLOYMENT_TAKE_OVER: {{ quote . }}
{{- end }}
{{- include "minikafka.commandSettings" . }}

{{- if .Values.tls.enabled }}
MINIKAFKA_TLS_KEY_FILE: /etc/minikafka/tls/tls.key
{{- end }}

{{- /* Data that has had security starts without it only if the setting is explicit. */}}
MINIKAFKA_SECURITY_ENABLED: {{ .Values.auth.enabled }}
{{- if .Values.auth.enabled }}
MINIKAFKA_AUDIT_ENABLED: true
MINIKAFKA_SECURITY_ADMIN_PASSWORD_FILE: /etc/minikafka/admin/password
{{- end }}

{{- if .Values.auth.sso.issuer }}
MINIKAFKA_CONSOLE_SSO_ISSUER: {{ quote .Values.auth.sso.issuer }}
MINIKAFKA_CONSOLE_SSO_CLIENT_ID: {{ quote .Values.auth.sso.clientId }}
MINIKAFKA_CONSOLE_SSO_CLIENT_SECRET_FILE: /etc/minikafka/sso/client-secret
{{- end }}

{{- if .Values.external.enabled }}
MINIKAFKA_LISTENERS: EXTERNAL://:9094
MINIKAFKA_ADVERTISED_LISTENERS: EXTERNAL://{{ .Values.external.host }}:{{ .Values.external.port }}
{{- if .Values.external.http }}
MINIKAFKA_CONSOLE_ALLOWED_HOSTS: {{ quote .Values.external.host }}
{{- end }}
{{- end }}

{{- $bucket := .Values.bucket }}
MINIKAFKA_BUCKET_URL: {{ include "minikafka.bucketUrl" . | quote }}
{{- if $bucket.url }}
{{- include "minikafka.bucketAccess" . }}
{{- if $bucket.restore }}
MINIKAFKA_BUCKET_RESTORE: true
{{- else if include "minikafka.startsFromBucket" . }}
MINIKAFKA_BUCKET_RESTORE: ${BOOTSTRAP_RESTORE:true}
{{- end }}
{{- end }}

{{- if eq (include "minikafka.mode" .) "no-volume" }}
MINIKAFKA_BUCKET_REQUIRE_OWNERSHIP: true
MINIKAFKA_SHUTDOWN_FLUSH_TIMEOUT_MS: 60000
MINIKAFKA_BUCKET_CACHE_BYTES: 2GiB
{{- end }}

{{- if ne .Values.cluster.id "minikafka" }}
MINIKAFKA_CLUSTER_ID: {{ quote .Values.cluster.id }}
{{- end }}

{{- if .Values.cluster.enabled }}
{{- if include "minikafka.hasStorageNodes" . }}
MINIKAFKA_CLUSTER_PEERS: {{ range until 3 }}{{ if . }},{{ end }}{{ $name }}-storage-{{ . }}.{{ $name }}-storage{{ end }}
MINIKAFKA_CLUSTER_TLS_CERT_FILE: /etc/minikafka/cluster/tls.crt
MINIKAFKA_CLUSTER_TLS_KEY_FILE: /etc/minikafka/cluster/tls.key
MINIKAFKA_CLUSTER_TLS_CA_FILE: /etc/minikafka/cluster/ca.crt
{{- else }}
MINIKAFKA_CLUSTER_PEERS: {{ include "minikafka.bucketUrl" . | quote }}
{{- end }}
MINIKAFKA_CLUSTER_ADMIN_ADDRESS: ${POD_NAME}.{{ $name }}-headless.${POD_NAMESPACE}.svc:8080
MINIKAFKA_CLUSTER_SETTINGS_VERSION: {{ int .Values.cluster.settingsVersion }}
MINIKAFKA_CLUSTER_CACHE_BYTES: {{ .Values.cluster.cacheGiB }}GiB
{{- if $bucket.url }}
{{- /* A quarter of the cache volume. The broker sees the node's disk, not the volume's limit. */}}
MINIKAFKA_BUCKET_CACHE_BYTES: {{ mul 512 .Values.cluster.cacheGiB }}MiB
{{- end }}
{{- end }}
{{- end }}
