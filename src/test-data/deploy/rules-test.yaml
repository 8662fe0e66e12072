# Input for promtool test rules; AlertRulesTest extracts rules.yaml. In each case only the broken
# instance may fire.
rule_files: [rules.yaml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="minikafka",instance="healthy"}', values: 1x60}
      - {series: 'up{job="minikafka",instance="broken"}', values: 0x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaDown",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'process_start_time_seconds{job="minikafka",instance="healthy"}', values: 1x50 2x9}
      - {series: 'process_start_time_seconds{job="minikafka",instance="broken"}', values: 1+1x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaRestarting",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_recovery_seconds{instance="healthy"}', values: NaN+0x5 300x54}
      - {series: 'minikafka_recovery_seconds{instance="broken"}', values: NaN+0x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaRecoverySlow",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_offline_partitions{instance="healthy"}', values: 0x60}
      - {series: 'minikafka_offline_partitions{instance="broken"}', values: 1x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaPartitionOffline",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_corrupt_ranges{instance="healthy"}', values: 1x30 0x29}
      - {series: 'minikafka_corrupt_ranges{instance="broken"}', values: 1x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaCorruption",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_scrub_errors_total{instance="healthy"}', values: 0x60}
      - {series: 'minikafka_scrub_errors_total{instance="broken"}', values: 0x30 1x29}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaSegmentUnreadable",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_retention_held{instance="healthy"}', values: 0x59 1}
      - {series: 'minikafka_retention_held{instance="broken"}', values: 0x56 1x3}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaRetentionHeld",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_disk_usable_bytes{instance="healthy"}', values: 25x60}
      - {series: 'minikafka_disk_usable_bytes{instance="broken"}', values: 15x60}
      - {series: 'minikafka_disk_capacity_bytes{instance="healthy"}', values: 100x60}
      - {series: 'minikafka_disk_capacity_bytes{instance="broken"}', values: 100x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaDiskLow",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_disk_usable_bytes{instance="healthy"}', values: 1000-1x60}
      - {series: 'minikafka_disk_usable_bytes{instance="broken"}', values: 1000-10x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaDiskFilling",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_write_failures_total{instance="healthy"}', values: 3x60}
      - {series: 'minikafka_write_failures_total{instance="broken"}', values: 0+1x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaWritesFailing",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_force_seconds_bucket{le="0.5",instance="healthy"}', values: 0+9x60}
      - {series: 'minikafka_force_seconds_bucket{le="0.5",instance="broken"}', values: 0+5x60}
      - {series: 'minikafka_force_seconds_bucket{le="1",instance="healthy"}', values: 0+9x60}
      - {series: 'minikafka_force_seconds_bucket{le="1",instance="broken"}', values: 0+9x60}
      - {series: 'minikafka_force_seconds_bucket{le="+Inf",instance="healthy"}', values: 0+9x60}
      - {series: 'minikafka_force_seconds_bucket{le="+Inf",instance="broken"}', values: 0+9x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaFsyncSlow",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_groups_served{instance="healthy"}', values: 1x60}
      - {series: 'minikafka_groups_served{instance="broken"}', values: 0x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaGroupsUnavailable",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_group_lag_seconds{group="g",topic="t",partition="0",instance="healthy"}', values: 20x60}
      - {series: 'minikafka_group_lag_seconds{group="g",topic="t",partition="0",instance="broken"}', values: 0+60x60}
      - {series: 'minikafka_group_summary_lag_seconds{group="g",instance="healthy"}', values: 20x60}
      - {series: 'minikafka_group_summary_lag_seconds{group="g",instance="broken"}', values: 0+60x60}
      - {series: 'minikafka_group_summary_lag_seconds{group="only-summary",instance="broken"}', values: 0+60x60}
      - {series: 'minikafka_queue_jobs{group="g",state="waiting",instance="broken"}', values: 7x60}
      - {series: 'minikafka_queue_jobs{group="g",state="failed",instance="broken"}', values: 0x60}
      - {series: 'minikafka_queue_unattended_seconds{group="g",instance="broken"}', values: 0x60}
      - {series: 'minikafka_group_summary_lag_seconds{group="long-job",instance="healthy"}', values: 0+60x60}
      - {series: 'minikafka_queue_jobs{group="long-job",state="waiting",instance="healthy"}', values: 0x60}
      - {series: 'minikafka_group_summary_lag_seconds{group="paused",instance="healthy"}', values: 0+60x60}
      - {series: 'minikafka_queue_paused_seconds{group="paused",instance="healthy"}', values: 0+60x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaConsumerLag",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 2}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_group_deleted_unread_records{group="g",topic="t",partition="0",instance="healthy"}', values: 0x60}
      - {series: 'minikafka_group_deleted_unread_records{group="g",topic="t",partition="0",instance="broken"}', values: 0x54 9 0x4}
      - {series: 'minikafka_group_summary_deleted_unread_records{group="g",instance="healthy"}', values: 0x60}
      - {series: 'minikafka_group_summary_deleted_unread_records{group="g",instance="broken"}', values: 0x54 9 0x4}
      - {series: 'minikafka_group_summary_deleted_unread_records{group="only-summary",instance="broken"}', values: 0x54 9 0x4}
      - {series: 'minikafka_group_deleted_unread_records{group="no-summary",topic="t",partition="0",instance="broken"}', values: 0x54 9 0x4}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaUnreadRecordsDeleted",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 3}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_queue_failure_age_seconds{group="q",instance="healthy"}', values: 0+60x60}
      - {series: 'minikafka_queue_failure_age_seconds{group="q",instance="broken"}', values: _x55 0+60x5}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaQueueJobsFailed",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_queue_unattended_seconds{group="q",instance="healthy"}', values: 0x58 900x1}
      - {series: 'minikafka_queue_unattended_seconds{group="q",instance="broken"}', values: 0x50 60+60x9}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaQueueWithoutWorker",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_queue_paused_seconds{group="q",instance="healthy"}', values: _x10 0+60x50}
      - {series: 'minikafka_queue_paused_seconds{group="q",instance="broken"}', values: 60+60x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaQueuePaused",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_share_dropped_records_total{reason="deleted",instance="healthy"}', values: 4x60}
      - {series: 'minikafka_share_dropped_records_total{reason="exhausted",instance="healthy"}', values: 0x54 1x5}
      - {series: 'minikafka_share_dropped_records_total{reason="deleted",instance="broken"}', values: 0x54 1x5}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaQueueRecordsDropped",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_share_blocked_records{instance="healthy"}', values: 0x57 3x2}
      - {series: 'minikafka_share_blocked_records{instance="broken"}', values: 3x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaDeadLettersBlocked",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_schedule_lateness_seconds{instance="healthy"}', values: 240x59 3600}
      - {series: 'minikafka_schedule_lateness_seconds{instance="broken"}', values: 0x52 60+60x7}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaScheduleLate",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_group_lag_unmeasured{instance="healthy"}', values: 13x60}
      - {series: 'minikafka_groups_unmeasured{instance="healthy"}', values: 0x60}
      - {series: 'minikafka_groups_unmeasured{instance="broken"}', values: 5x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaLagUnmeasured",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_connections_refused_total{reason="connection limit",instance="healthy"}', values: 4x60}
      - {series: 'minikafka_connections_refused_total{reason="connection limit",instance="broken"}', values: 0+1x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaConnectionLimit",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_authentication_failures_total{instance="healthy"}', values: 0+1x60}
      - {series: 'minikafka_authentication_failures_total{instance="broken"}', values: 0+10x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaAuthenticationFailures",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_schema_registry_usage_ratio{instance="healthy"}', values: 0.5x60}
      - {series: 'minikafka_schema_registry_usage_ratio{instance="broken"}', values: 0.95x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaSchemaRegistryNearlyFull",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_oauth_keys_stale_seconds{instance="healthy"}', values: 0x55 60+60x4}
      - {series: 'minikafka_oauth_keys_stale_seconds{instance="broken"}', values: 0+60x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaOAuthKeysStale",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_tls_certificate_expiry_timestamp_seconds{instance="healthy"}', values: 2592000x60}
      - {series: 'minikafka_tls_certificate_expiry_timestamp_seconds{instance="broken"}', values: 604800x60}
      - {series: 'minikafka_tls_client_ca_expiry_timestamp_seconds{instance="healthy"}', values: 2592000x60}
      - {series: 'minikafka_tls_client_ca_expiry_timestamp_seconds{instance="ca"}', values: 604800x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaCertificateExpiring",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}, {labels: '{instance="ca"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_transaction_oldest_age_seconds{instance="healthy"}', values: 60x60}
      - {series: 'minikafka_transaction_oldest_age_seconds{instance="broken"}', values: 0x50 60+60x9}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaTransactionStuck",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_group_capacity_used_ratio{instance="healthy"}', values: 0.5x60}
      - {series: 'minikafka_group_capacity_used_ratio{instance="broken"}', values: 0.95x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaGroupLimit",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_transaction_capacity_used_ratio{instance="healthy"}', values: 0.5x60}
      - {series: 'minikafka_transaction_capacity_used_ratio{instance="broken"}', values: 0.95x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaTransactionLimit",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_transactional_ids_evicted_total{instance="healthy"}', values: 0+5x60}
      - {series: 'minikafka_transactional_ids_evicted_total{instance="broken"}', values: 0+5x60}
      - {series: 'minikafka_transactional_id_oldest_idle_seconds{instance="healthy"}', values: 86400x60}
      - {series: 'minikafka_transactional_id_oldest_idle_seconds{instance="broken"}', values: 600x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaTransactionalIdsEvictedEarly",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_bucket_recovery_point_age_seconds{instance="healthy"}', values: 30x50 90+60x6 30x2}
      - {series: 'minikafka_bucket_recovery_point_age_seconds{instance="broken"}', values: 30x45 90+60x14}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaRecoveryPointOld",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_bucket_owner{instance="healthy"}', values: 1x60}
      - {series: 'minikafka_bucket_owner{instance="starting"}', values: NaN+0x60}
      - {series: 'minikafka_bucket_owner{instance="broken"}', values: 1x55 0x4}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaBucketNotOwned",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_bucket_offload_lag_seconds{instance="healthy"}', values: 0x43 60+60x16}
      - {series: 'minikafka_bucket_offload_lag_seconds{instance="broken"}', values: 0+60x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaOffloadLag",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_bucket_requests_total{operation="put",instance="healthy"}', values: 0+100x60}
      - {series: 'minikafka_bucket_request_failures_total{operation="put",instance="healthy"}', values: 0+1x60}
      - {series: 'minikafka_bucket_requests_total{operation="list",instance="healthy"}', values: 1x60}
      - {series: 'minikafka_bucket_request_failures_total{operation="list",instance="healthy"}', values: 1x60}
      - {series: 'minikafka_bucket_requests_total{operation="put",instance="broken"}', values: 0+100x60}
      - {series: 'minikafka_bucket_request_failures_total{operation="put",instance="broken"}', values: 0x60}
      - {series: 'minikafka_bucket_requests_total{operation="get",instance="broken"}', values: 0+1x60}
      - {series: 'minikafka_bucket_request_failures_total{operation="get",instance="broken"}', values: 0+1x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaBucketRequestsFailing",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_bucket_remote_segments{instance="healthy"}', values: 70x60}
      - {series: 'minikafka_bucket_remote_segment_limit{instance="healthy"}', values: 100x60}
      - {series: 'minikafka_bucket_remote_segments{instance="broken"}', values: 90x60}
      - {series: 'minikafka_bucket_remote_segment_limit{instance="broken"}', values: 100x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaRemoteSegmentLimit",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_bucket_missing_offsets{instance="healthy"}', values: 1x5 0x54}
      - {series: 'minikafka_bucket_missing_offsets{instance="broken"}', values: 1x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaBucketLostRecords",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_bucket_retention_paused{instance="healthy"}', values: 1x5 0x54}
      - {series: 'minikafka_bucket_retention_paused{instance="broken"}', values: 1x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaRetentionPaused",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_bucket_problems{instance="healthy"}', values: 1x5 0x54}
      - {series: 'minikafka_bucket_problems{instance="broken"}', values: 1x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaBucketUnhealthy",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_cluster_role{role="leader",instance="a",cluster_id="healthy"}', values: 1x30 0x29}
      - {series: 'minikafka_cluster_role{role="leader",instance="b",cluster_id="healthy"}', values: 0x30 1x29}
      - {series: 'minikafka_cluster_role{role="leader",instance="b",cluster_id="broken"}', values: 0x60}
      - {series: 'minikafka_cluster_role{role="standby",instance="b",cluster_id="broken"}', values: 1x60}
    promql_expr_test:
      - expr: count by (cluster_id) (ALERTS{alertname="MinikafkaNoLeader",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{cluster_id="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_cluster_standbys{cluster_id="healthy"}', values: 1x55 0x4}
      - {series: 'minikafka_cluster_standbys{cluster_id="broken"}', values: 0x60}
    promql_expr_test:
      - expr: count by (cluster_id) (ALERTS{alertname="MinikafkaNoStandby",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{cluster_id="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_cluster_storage_nodes{state="up",cluster_id="healthy"}', values: 3x60}
      - {series: 'minikafka_cluster_storage_nodes{state="missing",cluster_id="healthy"}', values: 0x57 1x2}
      - {series: 'minikafka_cluster_storage_nodes{state="read-only",cluster_id="broken"}', values: 1x60}
      - {series: 'minikafka_cluster_storage_nodes{state="unready",cluster_id="frozen"}', values: 1x60}
    promql_expr_test:
      - expr: count by (cluster_id) (ALERTS{alertname="MinikafkaStorageNodeDown",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{cluster_id="broken"}', value: 1}, {labels: '{cluster_id="frozen"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_cluster_certificate_expiry_timestamp_seconds{cluster_id="healthy"}', values: 2592000x60}
      - {series: 'minikafka_cluster_certificate_expiry_timestamp_seconds{cluster_id="plaintext"}', values: NaN+0x60}
      - {series: 'minikafka_cluster_certificate_expiry_timestamp_seconds{cluster_id="broken"}', values: 604800x60}
      - {series: 'minikafka_storage_node_certificate_expiry_timestamp_seconds{instance="healthy"}', values: 2592000x60}
      - {series: 'minikafka_storage_node_certificate_expiry_timestamp_seconds{instance="broken"}', values: 604800x60}
    promql_expr_test:
      - expr: count by (cluster_id, instance) (ALERTS{alertname="MinikafkaClusterCertificateExpiring",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{cluster_id="broken"}', value: 1}, {labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_cluster_clock_skew_seconds{cluster_id="healthy"}', values: 0.5x57 9x2}
      - {series: 'minikafka_cluster_clock_skew_seconds{cluster_id="broken"}', values: 3600x60}
    promql_expr_test:
      - expr: count by (cluster_id) (ALERTS{alertname="MinikafkaClockSkew",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{cluster_id="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_cluster_under_replicated_ledgers{cluster_id="healthy"}', values: 0x45 9x14}
      - {series: 'minikafka_cluster_under_replicated_ledgers{instance="a",cluster_id="broken"}', values: 9x60}
      - {series: 'minikafka_cluster_under_replicated_ledgers{instance="b",cluster_id="broken"}', values: NaN+0x60}
    promql_expr_test:
      - expr: count by (cluster_id) (ALERTS{alertname="MinikafkaUnderReplicated",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{cluster_id="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_cluster_unavailable_ledgers{cluster_id="healthy"}', values: 0x60}
      - {series: 'minikafka_cluster_unavailable_ledgers{cluster_id="broken"}', values: 2x60}
    promql_expr_test:
      - expr: count by (cluster_id) (ALERTS{alertname="MinikafkaDataUnavailable",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{cluster_id="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_cluster_corrupt_ledgers{cluster_id="healthy"}', values: 0x55 1x4}
      - {series: 'minikafka_cluster_corrupt_ledgers{cluster_id="broken"}', values: 1x60}
    promql_expr_test:
      - expr: count by (cluster_id) (ALERTS{alertname="MinikafkaCorruptCopy",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{cluster_id="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_cluster_snapshot_age_seconds{instance="idle",cluster_id="healthy"}', values: 25200+60x60}
      - {series: 'minikafka_produced_bytes_total{instance="idle"}', values: 5x60}
      - {series: 'minikafka_cluster_snapshot_age_seconds{instance="slow",cluster_id="healthy"}', values: 3600+60x60}
      - {series: 'minikafka_produced_bytes_total{instance="slow"}', values: 0+5x60}
      - {series: 'minikafka_cluster_snapshot_age_seconds{instance="stalled",cluster_id="broken"}', values: 25200+60x60}
      - {series: 'minikafka_produced_bytes_total{instance="stalled"}', values: 0+5x60}
      - {series: 'minikafka_cluster_snapshot_age_seconds{instance="busy",cluster_id="broken"}', values: 3600+60x60}
      - {series: 'minikafka_produced_bytes_total{instance="busy"}', values: 0+100000000x60}
    promql_expr_test:
      - expr: count by (cluster_id) (ALERTS{alertname="MinikafkaSnapshotOld",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{cluster_id="broken"}', value: 2}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_cluster_files{cluster_id="healthy"}', values: 50x60}
      - {series: 'minikafka_cluster_files{cluster_id="broken"}', values: 90x60}
      - {series: 'minikafka_cluster_file_limit{cluster_id="healthy"}', values: 100x60}
      - {series: 'minikafka_cluster_file_limit{cluster_id="broken"}', values: 100x60}
    promql_expr_test:
      - expr: count by (cluster_id) (ALERTS{alertname="MinikafkaFileLimit",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{cluster_id="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'up{job="minikafka-storage",instance="healthy"}', values: 1x57 0x2}
      - {series: 'up{job="minikafka-storage",instance="broken"}', values: 0x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaStorageNodeUnreachable",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_storage_node_awaiting_consent{instance="healthy"}', values: 0x60}
      - {series: 'minikafka_storage_node_awaiting_consent{instance="broken"}', values: 1x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaStorageNodeAwaitsConsent",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_storage_node_zookeeper_quorum{instance="healthy"}', values: 1x59 0}
      - {series: 'minikafka_storage_node_zookeeper_quorum{instance="broken"}', values: 0x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaStorageNodeNoQuorum",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_storage_node_ready{instance="healthy"}', values: 1x40 0x19}
      - {series: 'minikafka_storage_node_ready{instance="broken"}', values: 0x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaStorageNodeNotReady",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_storage_node_disk_free_bytes{instance="healthy"}', values: 30x60}
      - {series: 'minikafka_storage_node_disk_free_bytes{instance="broken"}', values: 10x60}
      - {series: 'minikafka_storage_node_disk_total_bytes{instance="healthy"}', values: 100x60}
      - {series: 'minikafka_storage_node_disk_total_bytes{instance="broken"}', values: 100x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaStorageNodeDiskLow",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'minikafka_storage_node_write_seconds_sum{instance="healthy"}', values: 0+1x60}
      - {series: 'minikafka_storage_node_write_seconds_sum{instance="broken"}', values: 0+50x60}
      - {series: 'minikafka_storage_node_write_seconds_count{instance="healthy"}', values: 0+100x60}
      - {series: 'minikafka_storage_node_write_seconds_count{instance="broken"}', values: 0+100x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaStorageNodeSlow",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'jvm_memory_used_bytes{job="minikafka-storage",area="heap",instance="healthy"}', values: 50x57 95x2}
      - {series: 'jvm_memory_used_bytes{job="minikafka-storage",area="heap",instance="broken"}', values: 95x60}
      - {series: 'jvm_memory_max_bytes{job="minikafka-storage",area="heap",instance="healthy"}', values: 100x60}
      - {series: 'jvm_memory_max_bytes{job="minikafka-storage",area="heap",instance="broken"}', values: 100x60}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MinikafkaStorageNodeHeapHigh",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{instance="broken"}', value: 1}]
  # The target is missing altogether.
  - interval: 1m
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{alertname="MinikafkaDown"}', value: 1}]
