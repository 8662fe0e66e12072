{{- /*
helm rollback renders nothing, so it skips the checks of data-location.yaml. It does run the hooks
of the revision that it returns to. A bucket whose first start has failed may be removed again.
*/}}
{{- define "minikafka.rollbackCheckScript" -}}
refuse() {
  echo "Nothing was changed: going back from the $1 '$2' to '$3' would strand this release's data."
  echo "If Helm now shows pending-rollback, end that with: $CANCEL_COMMAND"
  exit 1
}
[ "${RECORDED_MODE:-$MODE}" = "$MODE" ] || refuse mode "$RECORDED_MODE" "$MODE"
if [ -n "$BUCKET" ] || [ -z "${NEW_BUCKET:-}" ]; then
  [ "${RECORDED_BUCKET:-$BUCKET}" = "$BUCKET" ] || refuse bucket "$RECORDED_BUCKET" "$BUCKET"
fi
{{- end }}

{{- if include "minikafka.canLookUp" . }}
{{- $name := include "minikafka.name" . }}
{{- $env := dict
  "CANCEL_COMMAND" (printf "helm -n %s rollback %s DEPLOYED_REVISION" .Release.Namespace .Release.Name)
  "NEW_BUCKET" (dict "name" (print $name "-bootstrap") "key" "newBucket" "optional" true) }}
{{- range $key, $value := include "minikafka.location" . | fromYaml }}
{{- $_ := set $env (upper $key) $value }}
{{- $_ = set $env (print "RECORDED_" (upper $key)) (dict "name" (print $name "-data-" $key) "key" $key "optional" true) }}
{{- end -}}
apiVersion: batch/v1
kind: Job
{{ include "minikafka.metadata" (list . "-rollback-check") }}
  annotations:
    helm.sh/hook: pre-rollback
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  template:
    {{- include "minikafka.jobPod" (dict "root" . "name" "check" "script" (include "minikafka.rollbackCheckScript" .) "env" $env) | nindent 4 }}
{{- if not .Values.bucket.url }}
---
# Deletes the record of a bucket that has never worked. The rollback then creates an empty one.
apiVersion: v1
kind: ConfigMap
{{ include "minikafka.metadata" (list . "-data-bucket") }}
  annotations:
    helm.sh/hook: pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
{{- end }}
