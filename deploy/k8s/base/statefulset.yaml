apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: minikafka
spec:
  serviceName: minikafka-headless
  # Further pods refuse to start, because each would have its own log. See overlays/cluster.
  replicas: 1
  # Otherwise a pod that cannot start is never replaced, even after its settings are corrected.
  podManagementPolicy: Parallel
  template:
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # More than the shutdown delay, drain, flush and HTTP time-outs together (5 + 10 + 20 + 10 s).
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: minikafka
          # The version of the build; an overlay may name another (images: in its kustomization).
          image: minikafka:1.0.0-SNAPSHOT
          # Settings belong in the ConfigMap; args and env would override it.
          envFrom:
            - configMapRef:
                name: minikafka-settings
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          ports:
            - name: data
              containerPort: 9092
            - name: http
              containerPort: 8080
          # Waits only for the process. Recovery has no time limit; the pod is not ready until it ends.
          startupProbe:
            httpGet:
              path: /q/health/live
              port: http
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          readinessProbe:
            httpGet:
              path: /q/health/ready
              port: http
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 2
          livenessProbe:
            httpGet:
              path: /q/health/live
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          # The page cache counts against the limit: what is not heap serves reads.
          resources:
            requests:
              cpu: 250m
              memory: 512Mi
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
            - name: kubernetes-ca
              mountPath: /etc/minikafka/kubernetes
              readOnly: true
      volumes:
        # Java and Vert.x keep small files here.
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
        # Every namespace has this ConfigMap, and it differs between Kubernetes clusters.
        - name: kubernetes-ca
          configMap:
            name: kube-root-ca.crt
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 10Gi
