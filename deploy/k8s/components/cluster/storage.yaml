apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: minikafka-storage
  labels:
    app.kubernetes.io/name: minikafka-storage
spec:
  serviceName: minikafka-storage
  replicas: 3
  # No node becomes ready alone. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: minikafka-storage
  template:
    metadata:
      labels:
        app.kubernetes.io/name: minikafka-storage
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: minikafka-storage
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: minikafka-storage
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: storage
          image: minikafka-storage:1.0.0-SNAPSHOT
          # Pod N is node N + 1. It lists the first three peers, or all up to itself.
          command:
            - sh
            - -euc
            - |
              index=${POD_NAME##*-}
              peers=$(seq -s , -f minikafka-storage-%g.minikafka-storage 0 $((index > 2 ? index : 2)))
              if [ "${BOOTSTRAP:-}" = true ] && [ ! -e data/storage.properties ]; then
                set -- --bootstrap "$@"
              fi
              exec minikafka storage --id $((index + 1)) --peers "$peers" --data-dir data "$@"
            - sh
          workingDir: /var/lib/minikafka
          args:
            # After a move, the pod's name resolves to its old address for a while.
            - --host=0.0.0.0
            - --http-port=8080
            - --tls-cert=/etc/minikafka/cluster/tls.crt
            - --tls-key=/etc/minikafka/cluster/tls.key
            - --tls-ca=/etc/minikafka/cluster/ca.crt
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # The operator creates this ConfigMap for the first start and then deletes it. It is not
            # among the manifests, so that applying them can never create a second cluster.
            - name: BOOTSTRAP
              valueFrom:
                configMapKeyRef:
                  name: minikafka-bootstrap
                  key: bootstrap
                  optional: true
          ports:
            - name: http
              containerPort: 8080
          startupProbe:
            httpGet:
              path: /q/health/live
              port: http
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          # Updates and drains wait for this: the node has all its data and is writable.
          readinessProbe:
            httpGet:
              path: /q/health/ready
              port: http
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
            # Until DNS caches (30 s in the cluster, 5 s in each process) have the pod's new address.
            successThreshold: 9
          livenessProbe:
            httpGet:
              path: /q/health/live
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            requests:
              cpu: 250m
              memory: 1Gi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: data
              mountPath: /var/lib/minikafka
            - name: tmp
              mountPath: /tmp
            - name: cluster-tls
              mountPath: /etc/minikafka/cluster
              readOnly: true
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
        - name: cluster-tls
          secret:
            secretName: minikafka-storage-tls
            defaultMode: 288 # 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 50Gi
