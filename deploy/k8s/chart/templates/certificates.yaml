{{- $name := include "minikafka.name" . }}
{{- with .Values.tls.issuerRef }}
{{- $service := print $name "." $.Release.Namespace }}
{{- $names := list $name $service (print $service ".svc") (print $service ".svc.cluster.local") "localhost" }}
{{- $addresses := list "127.0.0.1" }}
{{- range list $.Values.tls.serverName $.Values.external.host | compact }}
{{- if regexMatch "^[0-9.]+$" . }}
{{- $addresses = append $addresses . }}
{{- else }}
{{- $names = append $names . }}
{{- end }}
{{- end }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "minikafka.metadata" (list $ "") }}
spec:
  secretName: {{ include "minikafka.tlsSecret" $ }}
  issuerRef: {{- toYaml . | nindent 4 }}
  commonName: {{ $name }}
  dnsNames: {{- uniq $names | toYaml | nindent 4 }}
  ipAddresses: {{- uniq $addresses | toYaml | nindent 4 }}
{{- end }}

{{- if and (include "minikafka.hasStorageNodes" .) .Values.cluster.tls.issuerRef }}
{{- range list "broker" "storage" }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "minikafka.metadata" (list $ (print "-" .)) }}
spec:
  secretName: {{ $name }}-{{ . }}-tls
  issuerRef: {{- toYaml $.Values.cluster.tls.issuerRef | nindent 4 }}
  commonName: {{ . }}
  dnsNames: ["*.{{ $name }}-{{ . }}"]
  usages: [digital signature, key encipherment, server auth, client auth]
{{- end }}
{{- end }}
