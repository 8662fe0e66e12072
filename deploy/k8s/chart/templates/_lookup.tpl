{{/*
A live resource as JSON, or {}. Takes (list $ apiVersion kind name). This is the chart's only call
of lookup, so that tests can replace it.
*/}}
{{- define "minikafka.lookup" -}}
{{ lookup (index . 1) (index . 2) (first .).Release.Namespace (index . 3) | toJson }}
{{- end }}
