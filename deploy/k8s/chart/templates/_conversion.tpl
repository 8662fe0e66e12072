{{/*
The steps between a single broker and a cluster on a bucket. A rolling update cannot do them: only a
broker that stops alone leaves a complete recovery point.
*/}}
{{- define "minikafka.conversionSteps" -}}
{{- $name := include "minikafka.name" . }}
{{- $kubectl := print "kubectl -n " .Release.Namespace -}}
The release must already have its bucket. Run these commands, and stop if one fails:
  {{- if not .Values.cluster.enabled }}
  {{ $kubectl }} scale statefulset {{ $name }} --replicas=1
  {{ $kubectl }} wait statefulset {{ $name }} --for=jsonpath={.status.replicas}=1 --timeout=5m
  {{- end }}
  {{ $kubectl }} exec {{ $name }}-0 -- minikafka bucket status --check
  {{ $kubectl }} delete statefulset {{ $name }} --cascade=foreground
  {{ $kubectl }} delete configmap {{ $name }}-data-mode
{{- if eq (include "minikafka.mode" .) "single" }}
If the cluster has served, a claim data-{{ $name }}-0 from before it is outdated: delete it.
{{- end }}
Then repeat this command with bucket.restore=true. See docs/operate/helm.md#convert-a-release.
{{- end }}
