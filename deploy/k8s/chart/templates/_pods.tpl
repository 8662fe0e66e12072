{{/* The start of every pod template, up to its containers. Takes (list $ labels). */}}
{{- define "minikafka.pod" -}}
{{- $values := (first .).Values -}}
metadata:
  labels: {{- merge (dict) (last .) $values.podLabels | toYaml | nindent 4 }}
  {{- with $values.podAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- range $field := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
  {{- with get $values $field }}
  {{ $field }}: {{ toJson . }}
  {{- end }}
  {{- end }}
  securityContext:
    runAsNonRoot: true
    {{- if not $values.arbitraryUid }}
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    {{- end }}
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile:
      type: RuntimeDefault
{{- end }}

{{/* The fields that all containers have. Takes (list $ image). */}}
{{- define "minikafka.container" -}}
{{- $root := first . -}}
{{- $tag := $root.Chart.AppVersion -}}
{{- range without (list $root.Values.image.tag (last .).tag) "" nil -}}
{{- $tag = . -}}
{{- end -}}
image: {{ print (last .).repository ":" (include "minikafka.text" $tag) | quote }}
{{- with $root.Values.image.pullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{/* Keeps a cluster's pods of one kind apart. Takes (list $ labels). */}}
{{- define "minikafka.spread" -}}
topologySpreadConstraints:
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels: {{- last . | toYaml | nindent 8 }}
{{- if (first .).Values.cluster.antiAffinity }}
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels: {{- last . | toYaml | nindent 12 }}
{{- end }}
{{- end }}

{{/* A ResourceQuota that requires a CPU limit of the brokers requires one of the Jobs too. */}}
{{- define "minikafka.jobResources" -}}
{{- $given := .Values.jobs.resources -}}
{{- $limits := merge (dict) ($given.limits | default dict) (pick .Values.resources.limits "cpu") (dict "memory" "256Mi") -}}
{{- $requests := merge (dict) ($given.requests | default dict) (dict "cpu" "100m" "memory" $limits.memory) -}}
{{ dict "requests" $requests "limits" $limits | toYaml }}
{{- end }}

{{/*
The pod template of a Job that runs a script as the broker's admin. Takes a dict with root, name and
script, and optionally args, env, workingDir, restartPolicy and mounts. A mount has a name, a path
and a source.
*/}}
{{- define "minikafka.jobPod" -}}
{{- $root := .root -}}
{{- $env := merge (include "minikafka.commandSettings" $root | fromYaml) (.env | default dict) -}}
{{- $_ := set $env "MINIKAFKA_ADMIN" (print (include "minikafka.name" $root) ":8080") -}}
{{ include "minikafka.pod" (list $root (dict "minikafka-client" "true" "app.kubernetes.io/instance" $root.Release.Name)) }}
  restartPolicy: {{ .restartPolicy | default "Never" }}
  containers:
    - name: {{ .name }}
      {{- include "minikafka.container" (list $root $root.Values.image) | nindent 6 }}
      {{- with .workingDir }}
      workingDir: {{ . }}
      {{- end }}
      command:
        - sh
        - -euc
        - |
          {{- .script | nindent 10 }}
      {{- with .args }}
      args: {{ prepend . "sh" | toJson }}
      {{- end }}
      env: {{- include "minikafka.env" $env | trim | nindent 8 }}
      resources: {{- include "minikafka.jobResources" $root | nindent 8 }}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        {{- if $root.Values.tls.enabled }}
        - {name: tls, mountPath: /etc/minikafka/tls, readOnly: true}
        {{- end }}
        {{- if $root.Values.auth.enabled }}
        - {name: admin, mountPath: /etc/minikafka/admin, readOnly: true}
        {{- end }}
        {{- range .mounts }}
        - {name: {{ .name }}, mountPath: {{ .path }}}
        {{- end }}
  volumes:
    - name: tmp
      emptyDir: {sizeLimit: 64Mi}
    {{- if $root.Values.tls.enabled }}
    - name: tls
      secret:
        secretName: {{ include "minikafka.tlsSecret" $root | quote }}
        # The Secret may lack ca.crt.
        optional: true
        items:
          - {key: ca.crt, path: ca.crt}
          - {key: tls.crt, path: tls.crt}
    {{- end }}
    {{- if $root.Values.auth.enabled }}
    - name: admin
      secret:
        secretName: {{ include "minikafka.adminSecret" $root | quote }}
        defaultMode: 288 # 0440
    {{- end }}
    {{- range .mounts }}
    - name: {{ .name }}
      {{- toYaml .source | nindent 6 }}
    {{- end }}
{{- end }}
