{{- /*
Storage nodes form a new cluster, and brokers without volumes accept an empty prefix, only while the
bootstrap ConfigMap exists. Hooks create it for the first start and delete it afterwards, so that
lost data is never replaced by an empty log. The next upgrade completes an interrupted install.
*/}}
{{- $name := include "minikafka.name" . }}
{{- $mode := include "minikafka.mode" . }}
{{- if and (ne $mode "single") (include "minikafka.canLookUp" .) }}
{{- $recorded := include "minikafka.lookup" (list . "v1" "ConfigMap" (print $name "-data-mode")) | fromJson }}
{{- $pending := include "minikafka.lookup" (list . "v1" "ConfigMap" (print $name "-bootstrap")) | fromJson }}
{{- $isNew := and .Release.IsInstall (not $recorded) (not .Values.bucket.restore) }}
{{- if eq $mode "cluster" }}
{{- $isNew = or .Release.IsInstall (not $recorded) }}
{{- range until 3 }}
{{- if include "minikafka.lookup" (list $ "v1" "PersistentVolumeClaim" (printf "data-%s-storage-%d" $name .)) | fromJson }}
{{- $isNew = false }}
{{- end }}
{{- end }}
{{- end }}

{{- if $isNew }}
---
apiVersion: v1
kind: ConfigMap
{{ include "minikafka.metadata" (list . "-bootstrap") }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
data:
  bootstrap: "true"
  restore: "false"
{{- end }}

{{- if or $isNew $pending }}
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
    {{- $script := printf "until minikafka %s status --check; do sleep 5; done" (.Values.cluster.enabled | ternary "cluster" "bucket") }}
    {{- include "minikafka.jobPod" (dict "root" . "name" "wait" "script" $script) | nindent 4 }}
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
