{{- /*
Two ConfigMaps record where the data is, and outlive the release as the data does. Helm compares
them with the values before it changes anything. Argo CD cannot, but it applies them first, and
stops when Kubernetes refuses to change an immutable ConfigMap.
*/}}
{{- $name := include "minikafka.name" . }}
{{- $mode := include "minikafka.mode" . }}
{{- $storage := .Values.cluster.storage }}
{{- $records := dict
  "mode" (.Values.cluster.enabled | ternary (print $mode " " .Values.cluster.id) $mode)
  "bucket" (trimSuffix "/" .Values.bucket.url) }}
{{- range $key, $wanted := $records }}
{{- $suffix := print "-data-" $key }}
{{- $recorded := include "minikafka.lookup" (list $ "v1" "ConfigMap" (print $name $suffix)) | fromJson | dig "data" $key "" }}
{{- if and $recorded (ne $recorded $wanted) }}
{{- $modes := list (splitList " " $recorded | first) $mode | sortAlpha | join " " }}
{{- if and (eq $key "mode") (has $modes (list "bucket-cluster single" "bucket-cluster no-volume")) }}
{{- fail (printf "changing the mode from %q to %q needs a clean stop, and nothing was changed. %s" $recorded $wanted (include "minikafka.conversionSteps" $)) }}
{{- end }}
{{- fail (printf "changing the %s from %q to %q would strand this release's data; see docs/operate/helm.md#refused-changes. If that data is no longer needed, uninstall the release and run: kubectl -n %s delete configmap %s%s" $key $recorded $wanted $.Release.Namespace $name $suffix) }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
{{ include "minikafka.metadata" (list $ $suffix) }}
  annotations:
    {{- include "minikafka.keep" $ | nindent 4 }}
    argocd.argoproj.io/sync-wave: "-1"
immutable: {{ not (empty $wanted) }}
data:
  {{ $key }}: {{ quote $wanted }}
{{- end }}

{{- /* Kubernetes would refuse another claim template only after Helm has changed other resources. */}}
{{- $set := eq $mode "cluster" | ternary (print $name "-storage") $name }}
{{- $live := include "minikafka.lookup" (list . "apps/v1" "StatefulSet" $set) | fromJson }}
{{- $volume := eq $mode "cluster" | ternary $storage .Values.persistence }}
{{- $wanted := print $volume.size " " $volume.storageClass | trim }}
{{- $current := dig "metadata" "annotations" "minikafka/volume" $wanted $live }}
{{- if ne $current $wanted }}
{{- fail (printf "the volumes of StatefulSet %s cannot change from %q to %q in an upgrade; follow docs/operate/kubernetes.md#grow-a-volume" $set $current $wanted) }}
{{- end }}

{{- if and (eq $mode "cluster") (lt (int $storage.nodes) (dig "spec" "replicas" 0 $live | int)) }}
{{- fail "lowering cluster.storage.nodes would strand the data of the removed nodes; follow docs/recover/cluster.md#remove-a-node" }}
{{- end }}
