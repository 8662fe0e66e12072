{{/* Where the values put the data, as data-location.yaml records it. */}}
{{- define "minikafka.location" -}}
{{- $mode := include "minikafka.mode" . -}}
mode: {{ .Values.cluster.enabled | ternary (print $mode " " .Values.cluster.id) $mode | quote }}
bucket: {{ trimSuffix "/" .Values.bucket.url | quote }}
{{- end }}

{{/* The live record of the mode or the bucket, or nothing. Takes (list $ key). */}}
{{- define "minikafka.recorded" -}}
{{- $name := print (include "minikafka.name" (first .)) "-data-" (last .) -}}
{{ include "minikafka.lookup" (list (first .) "v1" "ConfigMap" $name) | fromJson | dig "data" (last .) "" }}
{{- end }}

{{/*
The brokers' bucket. kubectl applies the StatefulSet even after Kubernetes has refused to change the
record, so without lookups the pods read the record. A cluster compares the URL with its final slash.
*/}}
{{- define "minikafka.bucketUrl" -}}
{{- if include "minikafka.canLookUp" . -}}
{{ .Values.bucket.url }}
{{- else -}}
$(RECORDED_BUCKET){{ if hasSuffix "/" .Values.bucket.url }}/{{ end }}
{{- end }}
{{- end }}

{{- define "minikafka.discardSteps" -}}
{{- $name := include "minikafka.name" . }}
{{- $kubectl := print "kubectl -n " .Release.Namespace }}
{{- $mode := include "minikafka.recorded" (list . "mode") -}}
If that data is no longer needed, run these commands, and install again. A bucket needs an unused prefix.
  helm -n {{ .Release.Namespace }} uninstall {{ .Release.Name }} --ignore-not-found
  {{ $kubectl }} delete job,pod -l app.kubernetes.io/instance={{ .Release.Name }} --ignore-not-found
  {{ $kubectl }} delete configmap {{ $name }}-data-mode {{ $name }}-data-bucket
  {{- if eq $mode "single" }}
  {{ $kubectl }} delete pvc data-{{ $name }}-0
  {{- else if hasPrefix "cluster " $mode }}
  {{ $kubectl }} delete pvc -l app.kubernetes.io/name=minikafka-storage,app.kubernetes.io/instance={{ .Release.Name }}
  {{- end }}
{{- end }}
