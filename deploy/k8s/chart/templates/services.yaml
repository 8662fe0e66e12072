apiVersion: v1
kind: Service
{{ include "minikafka.metadata" (list . "") }}
spec:
  selector: {{- include "minikafka.brokerLabels" . | nindent 4 }}
  ports:
    - {name: data, port: 9092, targetPort: data}
    - {name: http, port: 8080, targetPort: http}
---
apiVersion: v1
kind: Service
{{ include "minikafka.metadata" (list . "-headless") }}
    app.kubernetes.io/component: headless
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "minikafka.brokerLabels" . | nindent 4 }}
  ports:
    - {name: data, port: 9092, targetPort: data}
    - {name: http, port: 8080, targetPort: http}
{{- $external := .Values.external }}
{{- if $external.enabled }}
---
apiVersion: v1
kind: Service
{{ include "minikafka.metadata" (list . "-external") }}
  {{- with $external.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $external.type }}
  {{- if eq $external.type "LoadBalancer" }}
  # Keeps the client's address, for ACLs. A node port must work on every node, so it cannot.
  externalTrafficPolicy: Local
  {{- end }}
  {{- with $external.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector: {{- include "minikafka.brokerLabels" . | nindent 4 }}
  ports:
    - name: data
      port: {{ $external.port }}
      targetPort: external
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ $external.port }}
      {{- end }}
    {{- if $external.http }}
    - {name: http, port: 8080, targetPort: http}
    {{- end }}
{{- end }}
