apiVersion: batch/v1
kind: CronJob
metadata:
  name: minikafka-backup
spec:
  schedule: 0 2 * * *
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A backup that finds corruption keeps its archive, so retries would fill the volume.
      backoffLimit: 0
      template:
        metadata:
          labels:
            # For the production overlay's NetworkPolicy.
            minikafka-client: "true"
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: backup
              image: minikafka:1.0.0-SNAPSHOT
              workingDir: /backups
              command:
                - sh
                - -euc
                - |
                  # A killed backup leaves such a file. A running one writes to it every minute.
                  find . -maxdepth 1 -name 'minikafka-*.partial' -mmin +60 -delete
                  minikafka backup create "$(date -u +%Y%m%dT%H%M%SZ).backup"
                  rm -f $(ls [0-9]*Z.backup | head -n "-$KEEP")
                  ls -l *.backup
              # With the production overlay, these settings name the CA and the password below.
              envFrom:
                - configMapRef:
                    name: minikafka-settings
              env:
                - name: MINIKAFKA_ADMIN
                  value: minikafka:8080
                - name: KEEP
                  value: "7"
              resources:
                requests:
                  cpu: 100m
                  memory: 256Mi
                limits:
                  memory: 256Mi
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop:
                    - ALL
              volumeMounts:
                - name: backups
                  mountPath: /backups
                - name: tmp
                  mountPath: /tmp
                - name: tls
                  mountPath: /etc/minikafka/tls
                  readOnly: true
                - name: admin
                  mountPath: /etc/minikafka/admin
                  readOnly: true
          volumes:
            - name: backups
              persistentVolumeClaim:
                claimName: minikafka-backups
            - name: tmp
              emptyDir:
                sizeLimit: 64Mi
            - name: tls
              secret:
                secretName: minikafka-tls
                optional: true
                items:
                  - key: ca.crt
                    path: ca.crt
                  # Commands trust the broker's certificate if the Secret has no CA.
                  - key: tls.crt
                    path: tls.crt
            - name: admin
              secret:
                secretName: minikafka-admin
                optional: true
                defaultMode: 288 # 0440
