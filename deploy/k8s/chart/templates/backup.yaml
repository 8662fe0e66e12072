{{- define "minikafka.backupScript" -}}
# A killed backup leaves such a file. A running one writes to it every minute.
find . -maxdepth 1 -name 'minikafka-*.partial' -mmin +60 -delete
minikafka backup create "$(date -u +%Y%m%dT%H%M%SZ).backup"
rm -f $(ls [0-9]*Z.backup | head -n "-$KEEP")
ls -l *.backup
{{- end }}

{{- if .Values.backup.enabled }}
{{- $source := dict "persistentVolumeClaim" (dict "claimName" (print (include "minikafka.name" .) "-backups")) }}
{{- $mounts := list (dict "name" "backups" "path" "/backups" "source" $source) -}}
apiVersion: v1
kind: PersistentVolumeClaim
{{ include "minikafka.metadata" (list . "-backups") }}
  annotations: {{- include "minikafka.keep" . | nindent 4 }}
spec: {{- include "minikafka.claimSpec" .Values.backup | nindent 2 }}
---
apiVersion: batch/v1
kind: CronJob
{{ include "minikafka.metadata" (list . "-backup") }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A backup that finds corruption keeps its archive, so retries would fill the volume.
      backoffLimit: 0
      template:
        {{- include "minikafka.jobPod" (dict "root" . "name" "backup" "script" (include "minikafka.backupScript" .) "workingDir" "/backups" "env" (dict "KEEP" .Values.backup.keep) "mounts" $mounts) | nindent 8 }}
---
{{- $pod := include "minikafka.jobPod" (dict "root" . "name" "check" "script" "test -w /backups" "mounts" $mounts) }}
# Many storage classes bind a claim at its first use, so helm --wait would wait until the first
# backup. A Job cannot be changed, so its name depends on its contents.
apiVersion: batch/v1
kind: Job
{{ include "minikafka.metadata" (list . (print "-bind-backups-" (sha256sum $pod | trunc 8))) }}
spec:
  template: {{- $pod | nindent 4 }}
{{- end }}
