{{- $pod := include "minikafka.jobPod" (dict "root" . "name" "doctor" "script" "exec minikafka doctor") | fromYaml }}
{{- /* A Pod, because helm test --logs cannot show the log of a Job. */}}
{{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" }}
{{- /* Without lookups the output may go to kubectl apply, which would run the Pod at once and could never change it. */}}
{{- if include "minikafka.canLookUp" . -}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "minikafka.name" . }}-doctor
  namespace: {{ quote .Release.Namespace }}
  labels: {{- toYaml $pod.metadata.labels | nindent 4 }}
  annotations: {{- merge $hook ($pod.metadata.annotations | default dict) | toYaml | nindent 4 }}
spec: {{- toYaml $pod.spec | nindent 2 }}
{{- end }}
