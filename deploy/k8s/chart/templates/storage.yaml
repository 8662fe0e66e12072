{{- if include "minikafka.hasStorageNodes" . }}
{{- $name := include "minikafka.name" . }}
{{- $storage := .Values.cluster.storage }}
{{- $selector := include "minikafka.storageLabels" . | fromYaml }}
{{- $repository := $storage.image.repository | default (print .Values.image.repository "-storage") -}}
apiVersion: v1
kind: Service
{{ include "minikafka.metadata" (list . "-storage") }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- toYaml $selector | nindent 4 }}
  ports:
    - {name: zookeeper, port: 2181}
    - {name: quorum, port: 2182}
    - {name: election, port: 2183}
    - {name: bookie, port: 2184}
    - {name: http, port: 8080}
---
apiVersion: apps/v1
kind: StatefulSet
{{ include "minikafka.metadata" (list . "-storage") }}
  annotations:
    minikafka/volume: {{ $storage.size }} {{ $storage.storageClass }}
spec:
  serviceName: {{ $name }}-storage
  replicas: {{ $storage.nodes }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- toYaml $selector | nindent 6 }}
  template:
    {{- include "minikafka.pod" (list . $selector) | nindent 4 }}
      {{- include "minikafka.spread" (list . $selector) | nindent 6 }}
      containers:
        - name: storage
          {{- include "minikafka.container" (list . (dict "repository" $repository "tag" $storage.image.tag)) | nindent 10 }}
          command:
            - sh
            - -euc
            - |
              index=${POD_NAME##*-}
              peers=$(seq -s , -f {{ $name }}-storage-%g.{{ $name }}-storage 0 $((index > 2 ? index : 2)))
              if [ "${BOOTSTRAP:-}" = true ] && [ ! -e data/storage.properties ]; then
                set -- --bootstrap "$@"
              fi
              exec minikafka storage --id $((index + 1)) --peers "$peers" --data-dir data "$@"
            - sh
          workingDir: /var/lib/minikafka
          args:
            - --host=0.0.0.0
            - --http-port=8080
            - --tls-cert=/etc/minikafka/cluster/tls.crt
            - --tls-key=/etc/minikafka/cluster/tls.key
            - --tls-ca=/etc/minikafka/cluster/ca.crt
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: BOOTSTRAP
              valueFrom:
                configMapKeyRef: {name: {{ $name }}-bootstrap, key: bootstrap, optional: true}
            {{- with $storage.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: http, containerPort: 8080}
          startupProbe:
            httpGet: {path: /q/health/live, port: http}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          readinessProbe:
            httpGet: {path: /q/health/ready, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
            # Until DNS caches have the pod's new address.
            successThreshold: 9
          livenessProbe:
            httpGet: {path: /q/health/live, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          {{- $requests := dict "memory" $storage.resources.limits.memory }}
          resources: {{- mergeOverwrite (dict "requests" $requests) $storage.resources | toYaml | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/minikafka}
            - {name: tmp, mountPath: /tmp}
            - {name: cluster-tls, mountPath: /etc/minikafka/cluster, readOnly: true}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
        - name: cluster-tls
          secret:
            secretName: {{ $name }}-storage-tls
            defaultMode: 288 # 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec: {{- include "minikafka.claimSpec" $storage | nindent 8 }}
{{- end }}
