{{- if .Values.networkPolicy.enabled }}
{{- $brokers := dict "matchLabels" (include "minikafka.brokerLabels" . | fromYaml) | toJson }}
{{- $storage := dict "matchLabels" (include "minikafka.storageLabels" . | fromYaml) | toJson }}
{{- $prometheus := dict "matchLabels" (dict "kubernetes.io/metadata.name" .Values.networkPolicy.monitoringNamespace) | toJson }}
{{- $dns := "[{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]" -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "minikafka.metadata" (list . "") }}
spec:
  podSelector: {{ $brokers }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector: {matchLabels: {minikafka-client: "true"}}
        - namespaceSelector: {matchLabels: {minikafka-client: "true"}}
      ports: [{port: 9092}, {port: 8080}]
    - from:
        - namespaceSelector: {{ $prometheus }}
      ports: [{port: 8080}]
    {{- if .Values.external.enabled }}
    - ports:
        - port: 9094
        {{- if .Values.external.http }}
        - port: 8080
        {{- end }}
    {{- end }}
  {{- with .Values.networkPolicy.egress }}
  egress:
    - ports: {{ $dns }}
    {{- toYaml . | nindent 4 }}
  {{- end }}

{{- with .Values.auth.sso.issuer }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "minikafka.metadata" (list $ "-sso") }}
spec:
  podSelector: {{ $brokers }}
  policyTypes: [Egress]
  egress:
    - ports: [{port: {{ regexFind ":[0-9]+$" (urlParse .).host | trimPrefix ":" | default "443" }}}]
    - ports: {{ $dns }}
{{- end }}

{{- if .Values.bucket.url }}
{{- $endpoint := urlParse .Values.bucket.endpoint }}
{{- $port := regexFind ":[0-9]+$" $endpoint.host | trimPrefix ":" | default (eq $endpoint.scheme "http" | ternary "80" "443") }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "minikafka.metadata" (list . "-bucket") }}
spec:
  podSelector: {{ $brokers }}
  policyTypes: [Egress]
  egress:
    - ports: [{port: {{ $port }}}]
    - ports: {{ $dns }}
{{- $provider := include "minikafka.provider" . }}
{{- if or (eq .Values.bucket.credentials "role") (and (eq $provider "gs") (eq .Values.bucket.credentials "workloadIdentity")) }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "minikafka.metadata" (list . "-bucket-role") }}
spec:
  podSelector: {{ $brokers }}
  policyTypes: [Egress]
  egress:
    {{- if eq $provider "s3" }}
    - to:
        # The EKS Pod Identity Agent
        - ipBlock: {cidr: 169.254.170.23/32}
        - ipBlock: {cidr: "fd00:ec2::23/128"}
        # EC2 instance metadata
        - ipBlock: {cidr: 169.254.169.254/32}
        - ipBlock: {cidr: "fd00:ec2::254/128"}
      ports: [{port: 80}]
    {{- else }}
    # The node's metadata server, and GKE's with Dataplane V2
    - to: [{ipBlock: {cidr: 169.254.169.254/32}}]
      ports: [{port: 80}{{ if eq $provider "gs" }}, {port: 8080}{{ end }}]
    {{- end }}
    {{- if eq $provider "gs" }}
    # GKE's metadata server without Dataplane V2
    - to: [{ipBlock: {cidr: 169.254.169.252/32}}]
      ports: [{port: 987}, {port: 988}]
    {{- end }}
{{- end }}
{{- end }}

{{- if .Values.cluster.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "minikafka.metadata" (list . "-brokers") }}
spec:
  podSelector: {{ $brokers }}
  policyTypes: [Egress]
  egress:
    - to:
        - podSelector: {{ $brokers }}
        {{- if include "minikafka.hasStorageNodes" . }}
        - podSelector: {{ $storage }}
        {{- end }}
    - ports: {{ $dns }}
{{- end }}

{{- if include "minikafka.hasStorageNodes" . }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "minikafka.metadata" (list . "-storage") }}
spec:
  podSelector: {{ $storage }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector: {{ $storage }}
      ports: [{port: 2181}, {port: 2182}, {port: 2183}, {port: 2184}]
    - from:
        - podSelector: {{ $brokers }}
        # The brokers of other cluster IDs.
        - namespaceSelector: {matchLabels: {minikafka-storage-client: "true"}}
          podSelector: {matchLabels: {app.kubernetes.io/name: minikafka}}
      ports: [{port: 2181}, {port: 2184}]
    - from:
        - namespaceSelector: {{ $prometheus }}
      ports: [{port: 8080}]
  egress:
    - to:
        - podSelector: {{ $storage }}
    - ports: {{ $dns }}
{{- end }}
{{- end }}
