{{- /*
The Job of docs/recover/restore-archive.md. Its pod is a broker's pod with another command, so it has
the same image, keys, identity, settings and NetworkPolicies.
*/}}
{{- define "minikafka.restoreScript" -}}
{{- if and (ne .Values.restore.from "bucket") (not (has "--accept-loss" (.Values.restore.flags | default list))) }}
minikafka backup verify "$1"
{{- end }}
{{- if .Values.cluster.enabled }}
minikafka backup restore "$@" --cluster "$MINIKAFKA_CLUSTER_PEERS" --data-dir cache
{{- else }}
if [ -e data ] && [ -e data.old ]; then echo "Remove data.old, which an earlier restore has left."; exit 1; fi
rm -rf data.new
minikafka backup restore "$@" --data-dir data.new
if [ -e data ]; then mv -T data data.old; fi
mv -T data.new data
{{- end }}
{{- end }}

{{- if .Values.restore.from }}
{{- $name := include "minikafka.name" . }}
{{- $from := .Values.restore.from }}
{{- $mode := include "minikafka.mode" . }}
{{- if include "minikafka.canLookUp" . }}
{{- fail "restore.from is only for helm template; see docs/recover/restore-archive.md" }}
{{- else if eq $mode "no-volume" }}
{{- fail "restore.from needs a volume or a cluster" }}
{{- else if and (eq $from "bucket") (not .Values.bucket.url) }}
{{- fail "restore.from=bucket needs bucket.url" }}
{{- end }}

{{- $set := include (print .Template.BasePath "/broker.yaml") . | splitList "\n---\n" | first | fromYaml }}
{{- $pod := omit $set.spec.template.spec "initContainers" "topologySpreadConstraints" "affinity" "containers" "volumes" }}
{{- $broker := first $set.spec.template.spec.containers }}
{{- $volumes := $set.spec.template.spec.volumes }}
{{- $mounts := $broker.volumeMounts }}
{{- /* A deployment from the Kustomize files has no ConfigMap that records the bucket. */}}
{{- $env := list (dict "name" "RECORDED_BUCKET" "value" (trimSuffix "/" .Values.bucket.url)) }}
{{- range $broker.env }}
{{- if not (has .name (list "RECORDED_BUCKET" "MINIKAFKA_STATEFULSET_POD")) }}
{{- $env = append $env . }}
{{- end }}
{{- end }}
{{- $source := print "--bucket=" .Values.bucket.url }}
{{- if ne $from "bucket" }}
{{- $source = print "/backups/" $from }}
{{- $volumes = append $volumes (dict "name" "backups" "persistentVolumeClaim" (dict "claimName" (print $name "-backups"))) }}
{{- $mounts = append $mounts (dict "name" "backups" "mountPath" "/backups" "readOnly" true) }}
{{- end }}

{{- if eq $mode "single" }}
{{- $volumes = append $volumes (dict "name" "data" "persistentVolumeClaim" (dict "claimName" (printf "data-%s-0" $name))) }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $name }}-0
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "minikafka.brokerLabels" . | nindent 4 }}
  annotations: {{- include "minikafka.keep" . | nindent 4 }}
spec: {{- include "minikafka.claimSpec" .Values.persistence | nindent 2 }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
{{ include "minikafka.metadata" (list . "-restore") }}
  annotations:
    argocd.argoproj.io/hook: Skip
spec:
  backoffLimit: 0
  template:
    metadata: {{- toYaml $set.spec.template.metadata | nindent 6 }}
    spec:
      {{- toYaml $pod | nindent 6 }}
      restartPolicy: Never
      # Pods on one node can share a volume, so this keeps the Job away from a running broker's data.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: {{ toJson $set.spec.selector }}
      containers:
        - name: restore
          {{- pick $broker "image" "imagePullPolicy" "securityContext" "resources" | toYaml | nindent 10 }}
          workingDir: /var/lib/minikafka
          command:
            - sh
            - -euc
            - |
              {{- include "minikafka.restoreScript" . | trim | nindent 14 }}
          args: {{ concat (list "sh" $source) (.Values.restore.flags | default list) | toJson }}
          env: {{- toYaml $env | nindent 12 }}
          volumeMounts: {{- toYaml $mounts | nindent 12 }}
      volumes: {{- toYaml $volumes | nindent 8 }}
{{- end }}
