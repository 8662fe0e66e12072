{{- with .Values.apply.file }}
{{- $script := `exec minikafka apply -f /apply/minikafka.yaml --wait 5m "$@"` }}
{{- $source := dict "configMap" (dict "name" (print (include "minikafka.name" $) "-apply")) }}
{{- $mounts := list (dict "name" "apply" "path" "/apply" "source" $source) }}
{{- range $index, $secret := uniq $.Values.apply.secrets }}
{{- $source = dict "secret" (dict "secretName" $secret "defaultMode" 0440) }}
{{- $mounts = append $mounts (dict "name" (print "secret-" $index) "path" (print "/secrets/" $secret) "source" $source) }}
{{- end -}}
apiVersion: v1
kind: ConfigMap
{{ include "minikafka.metadata" (list $ "-apply") }}
data: {{- merge (dict "minikafka.yaml" (kindIs "string" . | ternary . (toYaml .))) ($.Values.apply.schemaFiles | default dict) | toYaml | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
{{ include "minikafka.metadata" (list $ "-apply") }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  # A rollout can interrupt the command.
  backoffLimit: 3
  activeDeadlineSeconds: 1800
  # The log shows what has changed.
  ttlSecondsAfterFinished: 86400
  template:
    {{- include "minikafka.jobPod" (dict "root" $ "name" "apply" "script" $script "args" $.Values.apply.flags "mounts" $mounts) | nindent 4 }}
{{- end }}
