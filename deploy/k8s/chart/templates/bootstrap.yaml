{{- /*
The bootstrap ConfigMap exists only until the first start with new storage has succeeded. Afterwards
empty storage nodes, and an empty prefix that had the only copy, are errors, so that lost data is
never replaced by an empty log. The next upgrade completes an interrupted install.
*/}}
{{- define "minikafka.firstStartScript" -}}
{{- if .Values.cluster.enabled }}
until minikafka cluster status --check; do sleep 5; done
{{- end }}
{{- if .Values.bucket.url }}
until minikafka bucket status >/tmp/status && grep -q '^ownership  *owner' /tmp/status; do
  cat /tmp/status
  sleep 5
done
{{- end }}
{{- end }}

{{- if include "minikafka.canLookUp" . }}
{{- $name := include "minikafka.name" . }}
{{- $pending := include "minikafka.lookup" (list . "v1" "ConfigMap" (print $name "-bootstrap")) | fromJson }}
{{- $new := dict }}
{{- if and .Values.bucket.url (not (include "minikafka.recorded" (list . "bucket"))) }}
{{- $_ := set $new "newBucket" "true" }}
{{- if and .Release.IsInstall (not .Values.bucket.restore) }}
{{- $_ = set $new "restore" "false" }}
{{- end }}
{{- end }}
{{- if and (include "minikafka.hasStorageNodes" .) (or .Release.IsInstall (not (include "minikafka.recorded" (list . "mode")))) }}
{{- $_ := set $new "bootstrap" "true" }}
{{- range until 3 }}
{{- if include "minikafka.lookup" (list $ "v1" "PersistentVolumeClaim" (printf "data-%s-storage-%d" $name .)) | fromJson }}
{{- $_ = unset $new "bootstrap" }}
{{- end }}
{{- end }}
{{- end }}

{{- if $new }}
---
apiVersion: v1
kind: ConfigMap
{{ include "minikafka.metadata" (list . "-bootstrap") }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
data: {{- merge $new ($pending.data | default dict) | toYaml | nindent 2 }}
{{- end }}

{{- if or $new $pending (and .Release.IsInstall .Values.bucket.url) }}
---
apiVersion: batch/v1
kind: Job
{{ include "minikafka.metadata" (list . "-first-start") }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-weight: "-2"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  activeDeadlineSeconds: 1800
  template:
    {{- $script := include "minikafka.firstStartScript" . | trim | default "true" }}
    {{- include "minikafka.jobPod" (dict "root" . "name" "wait" "script" $script) | nindent 4 }}
{{- end }}

{{- if or $new $pending }}
---
# Helm deletes the ConfigMap to create this hook, so no Job needs access to Kubernetes' API.
apiVersion: v1
kind: ConfigMap
{{ include "minikafka.metadata" (list . "-bootstrap") }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
{{- end }}
