{{- $name := include "minikafka.name" . }}
{{- $mode := include "minikafka.mode" . }}
{{- $cluster := .Values.cluster }}
{{- $readsRecords := not (include "minikafka.canLookUp" .) }}
{{- $keepsRecordedBucket := and $readsRecords (not .Values.bucket.url) }}
{{- $credentials := empty .Values.bucket.url | ternary ($keepsRecordedBucket | ternary "secret" "") .Values.bucket.credentials }}
{{- $hasRole := has $credentials (list "role" "webIdentity" "workloadIdentity") }}
{{- /* The chart mounts the token itself, so the pods depend on no webhook. GKE needs none. */}}
{{- $audiences := dict "s3 webIdentity" "sts.amazonaws.com" "az workloadIdentity" "api://AzureADTokenExchange" }}
{{- $audience := get $audiences (print (include "minikafka.provider" .) " " $credentials) }}
{{- $selector := include "minikafka.brokerLabels" . | fromYaml }}
{{- $labels := deepCopy $selector }}
{{- $scheme := .Values.tls.enabled | ternary ", scheme: HTTPS" "" }}
{{- $cacheSize := printf "%dGi" (mul 2 $cluster.cacheGiB) }}
{{- $requests := dict "memory" .Values.resources.limits.memory }}
{{- $settings := include "minikafka.brokerSettings" . | fromYaml }}
{{- range $key, $value := .Values.settings }}
{{- if not (kindIs "invalid" $value) }}
{{- $_ := set $settings $key $value }}
{{- end }}
{{- end }}
{{- if $cluster.enabled }}
{{- /* A standby relays its clients to the leader, so the NetworkPolicy must admit it. */}}
{{- $_ := set $labels "minikafka-client" "true" }}
{{- $_ = set $requests "ephemeral-storage" $cacheSize }}
{{- else if eq $mode "no-volume" }}
{{- $_ := set $requests "ephemeral-storage" .Values.persistence.size }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
{{ include "minikafka.metadata" (list . "") }}
  {{- if eq $mode "single" }}
  annotations:
    minikafka/volume: {{ .Values.persistence.size }} {{ .Values.persistence.storageClass }}
  {{- end }}
spec:
  serviceName: {{ $name }}-headless
  replicas: {{ $cluster.enabled | ternary $cluster.brokers 1 }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- toYaml $selector | nindent 6 }}
  template:
    {{- include "minikafka.pod" (list . $labels) | nindent 4 }}
      {{- if $cluster.enabled }}
      {{- include "minikafka.spread" (list . $selector) | nindent 6 }}
      {{- end }}
      {{- if $hasRole }}
      serviceAccountName: {{ $name }}
      {{- end }}
      terminationGracePeriodSeconds: {{ if eq $mode "no-volume" }}180{{ else if .Values.bucket.url }}90{{ else }}60{{ end }}
      {{- /* Kubernetes itself refuses to add or remove a claim template. */}}
      {{- if and $readsRecords (ne $mode "single") }}
      initContainers:
        - name: check-mode
          {{- include "minikafka.container" (list . .Values.image) | nindent 10 }}
          command:
            - sh
            - -euc
            - |
              [ "$RECORDED_MODE" != "$MODE" ] || exit 0
              echo "Changing the mode from '$RECORDED_MODE' to '$MODE' would strand this release's data. Apply the earlier values."
              exit 1
          {{- $env := dict "MODE" (include "minikafka.location" . | fromYaml).mode "RECORDED_MODE" (dict "name" (print $name "-data-mode") "key" "mode") }}
          env: {{- include "minikafka.env" $env | trim | nindent 12 }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
      {{- end }}
      containers:
        - name: minikafka
          {{- include "minikafka.container" (list . .Values.image) | nindent 10 }}
          {{- if $keepsRecordedBucket }}
          envFrom:
            - configMapRef: {name: {{ $name }}-bucket-access, optional: true}
          {{- end }}
          {{- /* Not a ConfigMap: a pod that a rollout has not reached must restart with its old settings. */}}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            {{- if $readsRecords }}
            - name: RECORDED_BUCKET
              valueFrom:
                configMapKeyRef: {name: {{ $name }}-data-bucket, key: bucket}
            {{- else if include "minikafka.startsFromBucket" . }}
            - name: BOOTSTRAP_RESTORE
              valueFrom:
                configMapKeyRef: {name: {{ $name }}-bootstrap, key: restore, optional: true}
            {{- end }}
            {{- include "minikafka.env" $settings | trim | nindent 12 }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: data, containerPort: 9092}
            - {name: http, containerPort: 8080}
            {{- if .Values.external.enabled }}
            - {name: external, containerPort: 9094}
            {{- end }}
          startupProbe:
            httpGet: {path: /q/health/live, port: http{{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          readinessProbe:
            httpGet: {path: /q/health/ready, port: http{{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 2
          livenessProbe:
            httpGet: {path: /q/health/live, port: http{{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          resources: {{- mergeOverwrite (dict "requests" $requests) .Values.resources | toYaml | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/minikafka}
            - {name: tmp, mountPath: /tmp}
            - {name: kubernetes-ca, mountPath: /etc/minikafka/kubernetes, readOnly: true}
            {{- if .Values.tls.enabled }}
            - {name: tls, mountPath: /etc/minikafka/tls, readOnly: true}
            {{- end }}
            {{- if .Values.auth.enabled }}
            - {name: admin, mountPath: /etc/minikafka/admin, readOnly: true}
            {{- end }}
            {{- if .Values.auth.sso.issuer }}
            - {name: sso, mountPath: /etc/minikafka/sso, readOnly: true}
            {{- end }}
            {{- if eq $mode "cluster" }}
            - {name: cluster-tls, mountPath: /etc/minikafka/cluster, readOnly: true}
            {{- end }}
            {{- if or (eq $credentials "secret") $audience }}
            - {name: bucket, mountPath: /etc/minikafka/bucket, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
        - name: kubernetes-ca
          configMap: {name: kube-root-ca.crt}
        {{- if .Values.tls.enabled }}
        - name: tls
          secret:
            secretName: {{ include "minikafka.tlsSecret" . | quote }}
            defaultMode: 288 # 0440
        {{- end }}
        {{- if .Values.auth.enabled }}
        - name: admin
          secret:
            secretName: {{ include "minikafka.adminSecret" . | quote }}
            defaultMode: 288 # 0440
        {{- end }}
        {{- if .Values.auth.sso.issuer }}
        - name: sso
          secret:
            secretName: {{ quote .Values.auth.sso.existingSecret }}
            defaultMode: 288 # 0440
        {{- end }}
        {{- if $cluster.enabled }}
        - name: data
          emptyDir: {sizeLimit: {{ $cacheSize }}}
        {{- end }}
        {{- if eq $mode "cluster" }}
        - name: cluster-tls
          secret:
            secretName: {{ $name }}-broker-tls
            defaultMode: 288 # 0440
        {{- else if eq $mode "no-volume" }}
        - name: data
          emptyDir: {}
        {{- end }}
        {{- if eq $credentials "secret" }}
        - name: bucket
          secret:
            secretName: {{ .Values.bucket.existingSecret | default (print $name "-bucket") | quote }}
            {{- if $keepsRecordedBucket }}
            optional: true
            {{- end }}
            defaultMode: 288 # 0440
        {{- else if $audience }}
        - name: bucket
          projected:
            defaultMode: 288 # 0440
            sources:
              - serviceAccountToken: {audience: {{ quote $audience }}, path: token}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  {{- if eq $mode "single" }}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: {{- toYaml $selector | nindent 10 }}
      spec: {{- include "minikafka.claimSpec" .Values.persistence | nindent 8 }}
  {{- end }}
{{- if $hasRole }}
---
apiVersion: v1
kind: ServiceAccount
{{ include "minikafka.metadata" (list . "") }}
  {{- with .Values.bucket.google.serviceAccount }}
  annotations:
    iam.gke.io/gcp-service-account: {{ quote . }}
  {{- end }}
{{- end }}
