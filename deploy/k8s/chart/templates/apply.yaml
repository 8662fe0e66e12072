{{- define "minikafka.applyIfCurrentScript" -}}
if [ "$CHECKSUM" != "$CURRENT_CHECKSUM" ]; then
  echo "A later change has replaced this Job."
  exit 0
fi
# The mounted files can lag behind the ConfigMap.
grep -qx "$CHECKSUM" /apply/minikafka.checksum
exec minikafka apply -f /apply/minikafka.yaml --wait 10s "$@"
{{- end }}

{{- define "minikafka.applyAfterRollbackScript" -}}
minikafka apply -f /apply/minikafka.yaml --wait 5m "$@" && exit
echo "The brokers are rolled back, but apply.file is not. To finish without it, run: $SKIP_COMMAND"
exit 1
{{- end }}

{{- with .Values.apply.file }}
{{- $name := print (include "minikafka.name" $) "-apply" }}
{{- $flags := $.Values.apply.flags | default list }}
{{- $safeFlags := without $flags "--allow-data-loss" "--allow-data-loss=true" }}
{{- if and (kindIs "map" .) (ne (len $flags) (len $safeFlags)) }}
{{- fail "with --allow-data-loss, write apply.file as text (file: |). Helm hides a repeated key in a map, and the Job would delete what the first one declared" }}
{{- end }}
{{- $mounts := list (dict "name" "apply" "path" "/apply" "source" (dict "configMap" (dict "name" $name))) }}
{{- range $index, $secret := uniq $.Values.apply.secrets }}
{{- $source := dict "secret" (dict "secretName" $secret "defaultMode" 0440) }}
{{- $mounts = append $mounts (dict "name" (print "secret-" $index) "path" (print "/secrets/" $secret) "source" $source) }}
{{- end }}
{{- $files := merge (dict "minikafka.yaml" (kindIs "string" . | ternary . (toYaml .))) ($.Values.apply.schemaFiles | default dict) }}
{{- $pod := dict "root" $ "name" "apply" "args" $flags "mounts" $mounts }}
{{- $_ := set $pod "script" `exec minikafka apply -f /apply/minikafka.yaml --wait 5m "$@"` }}
{{- $suffix := "-apply" }}

{{- /* Argo CD has no lookups, but unlike a plain helm template it passes the kinds that Kubernetes has. */}}
{{- $runsHooks := or (include "minikafka.canLookUp" $) ($.Capabilities.APIVersions.Has "batch/v1/Job") }}
{{- if not $runsHooks }}
{{- $_ = set $pod "script" (include "minikafka.applyIfCurrentScript" $) }}
{{- $_ = set $pod "restartPolicy" "OnFailure" }}
{{- $_ = set $pod "env" (dict "CURRENT_CHECKSUM" (dict "name" $name "key" "minikafka.checksum")) }}
{{- $checksum := list $files (include "minikafka.jobPod" $pod) | toJson | sha256sum | trunc 10 }}
{{- $_ = set $pod.env "CHECKSUM" $checksum }}
{{- $_ = set $files "minikafka.checksum" $checksum }}
{{- $suffix = print "-apply-" $checksum }}
{{- end -}}
apiVersion: v1
kind: ConfigMap
{{ include "minikafka.metadata" (list $ "-apply") }}
data: {{- toYaml $files | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
{{ include "minikafka.metadata" (list $ $suffix) }}
    app.kubernetes.io/component: apply
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  {{- if $runsHooks }}
  # A rollout can interrupt the command.
  backoffLimit: 3
  activeDeadlineSeconds: 1800
  # The log shows what has changed.
  ttlSecondsAfterFinished: 86400
  {{- else }}
  # kubectl can neither change a Job nor run it again. So its name depends on its contents, and it is
  # deleted when it succeeds, which lets a revert create it again. Until then it retries.
  backoffLimit: 1000000
  ttlSecondsAfterFinished: 0
  {{- end }}
  template: {{- include "minikafka.jobPod" $pod | nindent 4 }}

{{- if include "minikafka.canLookUp" $ }}
{{- $_ = set $pod "script" (include "minikafka.applyAfterRollbackScript" $) }}
{{- $_ = set $pod "env" (dict "SKIP_COMMAND" (printf "helm -n %s rollback %s %d --no-hooks" $.Release.Namespace $.Release.Name $.Release.Revision)) }}
{{- /* The consent was for the data of that time, not for what later revisions have added. */}}
{{- $_ = set $pod "args" $safeFlags }}
---
apiVersion: batch/v1
kind: Job
{{ include "minikafka.metadata" (list $ "-rollback-apply") }}
  annotations:
    helm.sh/hook: post-rollback
    helm.sh/hook-delete-policy: before-hook-creation
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 2
  activeDeadlineSeconds: 1800
  ttlSecondsAfterFinished: 86400
  template: {{- include "minikafka.jobPod" $pod | nindent 4 }}
{{- end }}
{{- end }}
