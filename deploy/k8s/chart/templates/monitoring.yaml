{{- define "minikafka.scrapeEndpoint" -}}
- port: http
  path: /q/metrics
  interval: 30s
  relabelings:
    - action: replace
      sourceLabels: [namespace, pod]
      separator: /
      targetLabel: instance
{{- end }}

{{- define "minikafka.monitoringMetadata" -}}
{{ include "minikafka.metadata" . }}
{{- with (first .).Values.monitoring.labels }}
{{- toYaml . | nindent 4 }}
{{- end }}
{{- end }}

{{- if .Values.monitoring.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "minikafka.monitoringMetadata" (list . "") }}
spec:
  selector:
    matchLabels:
      {{- include "minikafka.brokerLabels" . | nindent 6 }}
      app.kubernetes.io/component: headless
  jobLabel: app.kubernetes.io/name
  endpoints:
    {{- include "minikafka.scrapeEndpoint" . | nindent 4 }}
      {{- if .Values.tls.enabled }}
      scheme: https
      tlsConfig:
        serverName: {{ include "minikafka.tlsServerName" . | quote }}
        ca:
          secret:
            name: {{ include "minikafka.tlsSecret" . | quote }}
            key: {{ .Values.monitoring.caKey }}
      {{- end }}
{{- if include "minikafka.hasStorageNodes" . }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "minikafka.monitoringMetadata" (list . "-storage") }}
spec:
  selector:
    matchLabels: {{- include "minikafka.storageLabels" . | nindent 6 }}
  jobLabel: app.kubernetes.io/name
  endpoints: {{- include "minikafka.scrapeEndpoint" . | nindent 4 }}
{{- end }}
{{- $rules := .Files.Get "monitoring/rules.yaml" | required "the chart's link to deploy/k8s/monitoring is broken; use a packaged chart" }}
{{- if .Values.monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ include "minikafka.monitoringMetadata" (list . "") }}
spec: {{- (fromYaml $rules).spec | toYaml | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
{{ include "minikafka.metadata" (list . "-dashboard") }}
    grafana_dashboard: "1"
data:
  minikafka-dashboard.json: {{ .Files.Get "monitoring/minikafka-dashboard.json" | toJson }}
{{- end }}
{{- end }}
