x-long: &long {retention.ms: 30d, segment.bytes: 64MiB}
groups:
  - name: jobs
    config:
      errors.deadletterqueue.topic.name: dlq.jobs
      share.record.lock.duration.ms: 1m
topics:
  - name: orders
    partitions: 6
    config: *long
  - name: no
    config:
      <<: *long
      retention.ms: -1
      cleanup.policy: [compact, delete]
      min.cleanable.dirty.ratio: 0.50
  - name: 010
  - name: 1e3
  - name: dlq.jobs
    config: {errors.deadletterqueue.group.enable: True}
quotas:
  - {default: true, produce: 1MiB}
  - {user: shop, produce: 10MiB, fetch: 1000001}
