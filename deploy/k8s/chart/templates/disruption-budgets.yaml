{{- if .Values.cluster.enabled }}
{{- range $suffix, $labels := dict "" "minikafka.brokerLabels" "-storage" "minikafka.storageLabels" }}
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
