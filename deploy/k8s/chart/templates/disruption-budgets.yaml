{{- if .Values.cluster.enabled }}
{{- $budgets := dict "" "minikafka.brokerLabels" }}
{{- if include "minikafka.hasStorageNodes" . }}
{{- $_ := set $budgets "-storage" "minikafka.storageLabels" }}
{{- end }}
{{- range $suffix, $labels := $budgets }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "minikafka.metadata" (list $ $suffix) }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include $labels $ | nindent 6 }}
{{- end }}
{{- end }}
