{{- /*
Two ConfigMaps record where the data is, and outlive the release as the data does. Helm compares
them with the values before it changes anything. Argo CD cannot, but it applies them first, and
stops when Kubernetes refuses to change an immutable ConfigMap. kubectl does not stop, so its pods
read the records themselves.
*/}}
{{- $name := include "minikafka.name" . }}
{{- $mode := include "minikafka.mode" . }}
{{- $storage := .Values.cluster.storage }}
{{- range $key, $wanted := include "minikafka.location" . | fromYaml }}
{{- $suffix := print "-data-" $key }}
{{- $recorded := include "minikafka.recorded" (list $ $key) }}
{{- if and $recorded (ne $recorded $wanted) }}
{{- $modes := list (splitList " " $recorded | first) $mode | sortAlpha | join " " }}
{{- if and (eq $key "mode") (has $modes (list "bucket-cluster single" "bucket-cluster no-volume")) }}
{{- fail (printf "changing the mode from %q to %q needs a clean stop, and nothing was changed. %s" $recorded $wanted (include "minikafka.conversionSteps" $)) }}
{{- end }}
{{- fail (printf "changing the %s from %q to %q would strand this release's data; see docs/operate/helm.md#refused-changes. %s" $key $recorded $wanted (include "minikafka.discardSteps" $)) }}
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

{{- if and .Values.bucket.url (not (include "minikafka.canLookUp" .)) }}
---
# For pods whose values have lost the recorded bucket, as after a revert.
apiVersion: v1
kind: ConfigMap
{{ include "minikafka.metadata" (list . "-bucket-access") }}
data: {{- include "minikafka.bucketAccess" . | trim | nindent 2 }}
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
