apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: minikafka
spec:
  groups:
    - name: minikafka
      rules:
        - alert: MinikafkaDown
          expr: up{job="minikafka"} == 0 or absent(up{job="minikafka"})
          for: 2m
          labels:
            severity: critical
          annotations:
            summary: Prometheus cannot scrape the broker.
            runbook: docs/recover/alerts.md#minikafkadown
        - alert: MinikafkaRestarting
          expr: changes(process_start_time_seconds{job="minikafka"}[30m]) > 2
          labels:
            severity: warning
          annotations:
            summary: The broker restarted at least three times in 30 minutes.
            runbook: docs/recover/alerts.md#minikafkarestarting
        - alert: MinikafkaRecoverySlow
          # The gauge is NaN during recovery.
          expr: minikafka_recovery_seconds != minikafka_recovery_seconds
          for: 10m
          labels:
            severity: critical
          annotations:
            summary: The broker is still recovering and accepts no clients.
            runbook: docs/recover/alerts.md#minikafkarecoveryslow
        - alert: MinikafkaPartitionOffline
          expr: minikafka_offline_partitions > 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: A partition is offline.
            runbook: docs/recover/alerts.md#minikafkapartitionoffline
        - alert: MinikafkaCorruption
          expr: minikafka_corrupt_ranges > 0
          labels:
            severity: critical
          annotations:
            summary: Stored records are corrupt.
            runbook: docs/recover/alerts.md#minikafkacorruption
        - alert: MinikafkaSegmentUnreadable
          expr: increase(minikafka_scrub_errors_total[6h]) > 0
          labels:
            severity: critical
          annotations:
            summary: The background scrub could not read a segment.
            runbook: docs/recover/alerts.md#minikafkasegmentunreadable
        - alert: MinikafkaRetentionHeld
          expr: minikafka_retention_held > 0
          for: 2m
          labels:
            severity: critical
          annotations:
            summary: A lowered setting or a jump of the clock will delete data within an hour.
            runbook: docs/recover/alerts.md#minikafkaretentionheld
        - alert: MinikafkaDiskLow
          expr: minikafka_disk_usable_bytes / minikafka_disk_capacity_bytes < 0.2
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Less than 20% of the volume is free.
            runbook: docs/recover/alerts.md#minikafkadisklow
        - alert: MinikafkaDiskFilling
          expr: predict_linear(minikafka_disk_usable_bytes[1h], 4 * 3600) < 0
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: At the current rate the volume will be full within four hours.
            runbook: docs/recover/alerts.md#minikafkadiskfilling
        - alert: MinikafkaWritesFailing
          expr: increase(minikafka_write_failures_total[5m]) > 0
          labels:
            severity: critical
          annotations:
            summary: Writes to the log are failing.
            runbook: docs/recover/alerts.md#minikafkawritesfailing
        - alert: MinikafkaFsyncSlow
          expr: histogram_quantile(0.99, rate(minikafka_force_seconds_bucket[5m])) > 0.5
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The 99th percentile of fsync time is above 500 ms.
            runbook: docs/recover/alerts.md#minikafkafsyncslow
        - alert: MinikafkaGroupsUnavailable
          expr: minikafka_groups_served == 0
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: The group coordinator is unavailable.
            runbook: docs/recover/alerts.md#minikafkagroupsunavailable
        - alert: MinikafkaConsumerLag
          # The summary, because a group can lose its other series, which would restart the wait.
          # A queue is not behind while no job waits, and has its own alerts for a pause and for missing workers.
          expr: >-
            minikafka_group_summary_lag_seconds > 300
            unless ignoring (state) minikafka_queue_jobs{state="waiting"} == 0
            unless minikafka_queue_paused_seconds
            unless minikafka_queue_unattended_seconds > 300
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: A consumer group is more than five minutes behind.
            runbook: docs/recover/alerts.md#minikafkaconsumerlag
        - alert: MinikafkaUnreadRecordsDeleted
          expr: >-
            sum without (partition) (max_over_time(minikafka_group_deleted_unread_records[15m])) > 0
            or ignoring (topic) max_over_time(minikafka_group_summary_deleted_unread_records[15m]) > 0
          labels:
            severity: warning
          annotations:
            summary: Records were deleted before a group read them.
            runbook: docs/recover/alerts.md#minikafkaunreadrecordsdeleted
        - alert: MinikafkaQueueJobsFailed
          expr: minikafka_queue_failure_age_seconds < 900
          labels:
            severity: warning
          annotations:
            summary: Jobs of a queue have failed in the last 15 minutes.
            runbook: docs/recover/alerts.md#minikafkaqueuejobsfailed
        - alert: MinikafkaQueueWithoutWorker
          expr: minikafka_queue_unattended_seconds > 300
          for: 3m
          labels:
            severity: warning
          annotations:
            summary: Jobs have waited more than five minutes, and their queue has no worker.
            runbook: docs/recover/alerts.md#minikafkaqueuewithoutworker
        - alert: MinikafkaQueuePaused
          expr: minikafka_queue_paused_seconds > 3600
          labels:
            severity: warning
          annotations:
            summary: A queue has been paused for more than an hour.
            runbook: docs/recover/alerts.md#minikafkaqueuepaused
        - alert: MinikafkaQueueRecordsDropped
          expr: increase(minikafka_share_dropped_records_total{reason="deleted"}[15m]) > 0
          labels:
            severity: warning
          annotations:
            summary: Jobs were deleted before a queue finished them.
            runbook: docs/recover/alerts.md#minikafkaqueuerecordsdropped
        - alert: MinikafkaDeadLettersBlocked
          expr: minikafka_share_blocked_records > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Failed records wait because their dead letters cannot be written.
            runbook: docs/recover/alerts.md#minikafkadeadlettersblocked
        - alert: MinikafkaScheduleLate
          expr: minikafka_schedule_lateness_seconds > 300
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: A schedule delivers its jobs more than five minutes late.
            runbook: docs/recover/alerts.md#minikafkaschedulelate
        - alert: MinikafkaLagUnmeasured
          expr: minikafka_groups_unmeasured > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: Some groups have no lag summary, so their lag alerts may not fire.
            runbook: docs/recover/alerts.md#minikafkalagunmeasured
        - alert: MinikafkaConnectionLimit
          expr: rate(minikafka_connections_refused_total{reason="connection limit"}[5m]) > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The broker is refusing connections at its limit.
            runbook: docs/recover/alerts.md#minikafkaconnectionlimit
        - alert: MinikafkaAuthenticationFailures
          expr: rate(minikafka_authentication_failures_total[5m]) > 0.05
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: Clients keep failing to authenticate.
            runbook: docs/recover/alerts.md#minikafkaauthenticationfailures
        - alert: MinikafkaSchemaRegistryNearlyFull
          expr: minikafka_schema_registry_usage_ratio > 0.9
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The schema registry will soon refuse new schemas.
            runbook: docs/recover/alerts.md#minikafkaschemaregistrynearlyfull
        - alert: MinikafkaOAuthKeysStale
          expr: minikafka_oauth_keys_stale_seconds > 600
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The token issuer's keys cannot be downloaded.
            runbook: docs/recover/alerts.md#minikafkaoauthkeysstale
        - alert: MinikafkaCertificateExpiring
          expr: >-
            minikafka_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
            or minikafka_tls_client_ca_expiry_timestamp_seconds - time() < 14 * 86400
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The TLS certificate or a client CA expires within 14 days.
            runbook: docs/recover/alerts.md#minikafkacertificateexpiring
        - alert: MinikafkaTransactionStuck
          expr: minikafka_transaction_oldest_age_seconds > 300
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: A transaction has been open for more than 5 minutes.
            runbook: docs/recover/alerts.md#minikafkatransactionstuck
        - alert: MinikafkaGroupLimit
          expr: minikafka_group_capacity_used_ratio > 0.9
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: New consumer groups are refused, or soon will be.
            runbook: docs/recover/alerts.md#minikafkagrouplimit
        - alert: MinikafkaTransactionLimit
          expr: minikafka_transaction_capacity_used_ratio > 0.9
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Open transactions are near their memory or count limit.
            runbook: docs/recover/alerts.md#minikafkatransactionlimit
        - alert: MinikafkaTransactionalIdsEvictedEarly
          expr: increase(minikafka_transactional_ids_evicted_total[15m]) > 0 and minikafka_transactional_id_oldest_idle_seconds < 3600
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Transactional ids are evicted after less than an hour of idleness.
            runbook: docs/recover/alerts.md#minikafkatransactionalidsevictedearly
    # Only a broker with a bucket exports these metrics, and in a cluster only the leader.
    - name: minikafka-bucket
      rules:
        - alert: MinikafkaRecoveryPointOld
          expr: minikafka_bucket_recovery_point_age_seconds > 300
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: The bucket's recovery point is more than five minutes old.
            runbook: docs/recover/alerts.md#minikafkarecoverypointold
        - alert: MinikafkaBucketNotOwned
          expr: minikafka_bucket_owner == 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: The broker does not own its bucket and has stopped writing to it.
            runbook: docs/recover/alerts.md#minikafkabucketnotowned
        - alert: MinikafkaOffloadLag
          expr: minikafka_bucket_offload_lag_seconds > 900
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Segments have waited more than 15 minutes to move to the bucket.
            runbook: docs/recover/alerts.md#minikafkaoffloadlag
        - alert: MinikafkaBucketRequestsFailing
          expr: rate(minikafka_bucket_request_failures_total[5m]) / rate(minikafka_bucket_requests_total[5m]) > 0.1
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: More than 10% of the requests to the bucket fail.
            runbook: docs/recover/alerts.md#minikafkabucketrequestsfailing
        - alert: MinikafkaRemoteSegmentLimit
          expr: minikafka_bucket_remote_segments / minikafka_bucket_remote_segment_limit > 0.8
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The broker is near its limit of remote segments.
            runbook: docs/recover/alerts.md#minikafkaremotesegmentlimit
        - alert: MinikafkaBucketLostRecords
          expr: minikafka_bucket_missing_offsets > 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: The bucket has lost objects that hold records.
            runbook: docs/recover/alerts.md#minikafkabucketlostrecords
        - alert: MinikafkaRetentionPaused
          expr: minikafka_bucket_retention_paused > 0
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: A restore has paused retention, so no topic deletes old records.
            runbook: docs/recover/alerts.md#minikafkaretentionpaused
        - alert: MinikafkaBucketUnhealthy
          expr: minikafka_bucket_problems > 0
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The bucket's status has listed a problem for 15 minutes.
            runbook: docs/recover/alerts.md#minikafkabucketunhealthy
    # A single node exports none of these metrics, and a standby none of the engine's above.
    - name: minikafka-cluster
      rules:
        - alert: MinikafkaNoLeader
          expr: max by (namespace, cluster_id) (minikafka_cluster_role{role="leader"}) == 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: No broker of the cluster is serving.
            runbook: docs/recover/alerts.md#minikafkanoleader
        - alert: MinikafkaNoStandby
          expr: max by (namespace, cluster_id) (minikafka_cluster_standbys) == 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: No standby is ready to take over.
            runbook: docs/recover/alerts.md#minikafkanostandby
        - alert: MinikafkaStorageNodeDown
          expr: max by (namespace, cluster_id) (minikafka_cluster_storage_nodes{state=~"missing|read-only|unready"}) > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: A storage node is missing, read-only or unready.
            runbook: docs/recover/alerts.md#minikafkastoragenodedown
        - alert: MinikafkaClusterCertificateExpiring
          expr: >-
            min by (namespace, cluster_id) (minikafka_cluster_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
            or minikafka_storage_node_certificate_expiry_timestamp_seconds - time() < 14 * 86400
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: A certificate between the cluster's processes, or its CA, expires within 14 days.
            runbook: docs/recover/alerts.md#minikafkaclustercertificateexpiring
        - alert: MinikafkaClockSkew
          expr: max by (namespace, cluster_id) (minikafka_cluster_clock_skew_seconds) > 2
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: A node's clock differs from the cluster's time by more than 2 s.
            runbook: docs/recover/alerts.md#minikafkaclockskew
        - alert: MinikafkaUnderReplicated
          expr: max by (namespace, cluster_id) (minikafka_cluster_under_replicated_ledgers) > 0
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: Data has had too few copies for 30 minutes.
            runbook: docs/recover/alerts.md#minikafkaunderreplicated
        - alert: MinikafkaDataUnavailable
          expr: max by (namespace, cluster_id) (minikafka_cluster_unavailable_ledgers) > 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: Some data has no copy on a running storage node.
            runbook: docs/recover/alerts.md#minikafkadataunavailable
        - alert: MinikafkaCorruptCopy
          expr: max by (namespace, cluster_id) (minikafka_cluster_corrupt_ledgers) > 0
          for: 10m
          labels:
            severity: critical
          annotations:
            summary: A bad copy on a storage node has not been repaired.
            runbook: docs/recover/alerts.md#minikafkacorruptcopy
        - alert: MinikafkaSnapshotOld
          # Under a light load, a snapshot that would free little waits for up to six hours.
          expr: >-
            (minikafka_cluster_snapshot_age_seconds > 3600 and ignoring (cluster_id) increase(minikafka_produced_bytes_total[1h]) > 2^31)
            or (minikafka_cluster_snapshot_age_seconds > 7 * 3600 and ignoring (cluster_id) increase(minikafka_produced_bytes_total[1h]) > 0)
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The leader takes writes but no snapshots.
            runbook: docs/recover/alerts.md#minikafkasnapshotold
        - alert: MinikafkaFileLimit
          expr: minikafka_cluster_files / minikafka_cluster_file_limit > 0.8
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The cluster is near its limit of files.
            runbook: docs/recover/alerts.md#minikafkafilelimit
    # From the storage nodes themselves, so these also work while no broker runs.
    - name: minikafka-storage
      rules:
        - alert: MinikafkaStorageNodeUnreachable
          expr: up{job="minikafka-storage"} == 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Prometheus cannot scrape a storage node.
            runbook: docs/recover/alerts.md#minikafkastoragenodeunreachable
        - alert: MinikafkaStorageNodeAwaitsConsent
          expr: minikafka_storage_node_awaiting_consent == 1
          labels:
            severity: critical
          annotations:
            summary: A storage node waits for an operator to accept a loss of data.
            runbook: docs/recover/alerts.md#minikafkastoragenodeawaitsconsent
        - alert: MinikafkaStorageNodeNoQuorum
          expr: minikafka_storage_node_zookeeper_quorum == 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: A storage node has no ZooKeeper quorum.
            runbook: docs/recover/alerts.md#minikafkastoragenodenoquorum
        - alert: MinikafkaStorageNodeNotReady
          expr: minikafka_storage_node_ready == 0
          for: 30m
          labels:
            severity: warning
          annotations:
            summary: A storage node has not been ready for 30 minutes.
            runbook: docs/recover/alerts.md#minikafkastoragenodenotready
        - alert: MinikafkaStorageNodeDiskLow
          expr: minikafka_storage_node_disk_free_bytes / minikafka_storage_node_disk_total_bytes < 0.15
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Less than 15% of a storage node's volume is free.
            runbook: docs/recover/alerts.md#minikafkastoragenodedisklow
        - alert: MinikafkaStorageNodeSlow
          expr: rate(minikafka_storage_node_write_seconds_sum[5m]) / rate(minikafka_storage_node_write_seconds_count[5m]) > 0.25
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: A storage node takes more than 250 ms per write.
            runbook: docs/recover/alerts.md#minikafkastoragenodeslow
        - alert: MinikafkaStorageNodeHeapHigh
          expr: jvm_memory_used_bytes{job="minikafka-storage",area="heap"} / jvm_memory_max_bytes > 0.9
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: A storage node's heap is more than 90% full.
            runbook: docs/recover/alerts.md#minikafkastoragenodeheaphigh
