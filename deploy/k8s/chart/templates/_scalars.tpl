{{/*
Helm parses the values before the chart sees them: no becomes false, 010 becomes 8 and 1.0 becomes 1.
This tells whether a value may have been typed differently. Numbers from --set are exact, and large
whole ones, such as dates and build numbers, are trusted. Takes (list value largestSuspectNumber).
*/}}
{{- define "minikafka.isAmbiguous" -}}
{{- $value := first . -}}
{{- if kindIs "bool" $value -}}
true
{{- else if kindIs "float64" $value -}}
{{ if or (le $value (last . | float64)) (not (regexMatch "^[0-9]{1,15}$" (toJson $value))) }}true{{ end }}
{{- end }}
{{- end }}

{{/* Fails on an ambiguous name, unless the release already has it. Takes (list value path appliedFile). */}}
{{- define "minikafka.checkNames" -}}
{{- $path := index . 1 }}
{{- $applied := last . }}
{{- if or (kindIs "map" (first .)) (kindIs "slice" (first .)) }}
{{- range $key, $value := first . }}
{{- $isName := has $key (list "name" "subject" "principal" "topic" "group" "transactionalId" "user" "errors.deadletterqueue.topic.name") }}
{{- if and $isName (include "minikafka.isAmbiguous" (list $value 1000)) (not (contains (printf " %s: %s\n" $key (toYaml $value)) $applied)) }}
{{- fail (printf "Helm has read %s.%s as %s, which may not be what you typed. Quote it, or write \"file: |\" to pass the whole file as text" $path $key (toJson $value)) }}
{{- end }}
{{- include "minikafka.checkNames" (list $value (print $path "." $key) $applied) }}
{{- end }}
{{- end }}
{{- end }}
