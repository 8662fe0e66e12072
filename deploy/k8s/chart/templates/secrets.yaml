{{- /*
A Secret is generated only if it is known to be missing. As a hook it is not a resource of the
release, so no upgrade, rollback or uninstall touches it.
*/}}
{{- $name := include "minikafka.name" . }}
{{- $needsPassword := and .Values.auth.enabled (not .Values.auth.existingSecret) }}
{{- $needsCertificates := and (include "minikafka.hasStorageNodes" .) (not .Values.cluster.tls.issuerRef) }}
{{- if include "minikafka.canLookUp" . }}

{{- if and $needsPassword (not (include "minikafka.lookup" (list . "v1" "Secret" (print $name "-admin")) | fromJson)) }}
---
apiVersion: v1
kind: Secret
{{ include "minikafka.metadata" (list . "-admin") }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
data:
  password: {{ randAlphaNum 32 | b64enc }}
{{- end }}

{{- if $needsCertificates }}
{{- $missing := list }}
{{- range list "broker" "storage" }}
{{- if not (include "minikafka.lookup" (list $ "v1" "Secret" (printf "%s-%s-tls" $name .)) | fromJson) }}
{{- $missing = append $missing . }}
{{- end }}
{{- end }}
{{- if eq (len $missing) 1 }}
{{- fail (printf "the Secret %s-%s-tls is missing. Brokers and storage nodes need the same CA, so create it, or delete the other one to have both generated" $name (first $missing)) }}
{{- else if $missing }}
{{- $ca := genCA (print $name "-cluster") 3650 }}
{{- range $missing }}
{{- $certificate := genSignedCert . nil (list (printf "*.%s-%s" $name .)) 3650 $ca }}
---
apiVersion: v1
kind: Secret
{{ include "minikafka.metadata" (list $ (printf "-%s-tls" .)) }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
data:
  ca.crt: {{ b64enc $ca.Cert }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
{{- end }}
{{- end }}
{{- end }}

{{- else if or $needsPassword $needsCertificates }}
# Rendered without access to Kubernetes, so no Secret was generated; see docs/operate/helm.md#argo-cd.
{{- end }}
