apiVersion: v2
name: minikafka
description: A Kafka-compatible event log, as a single broker or a cluster
type: application
version: 1.0.0-SNAPSHOT
appVersion: 1.0.0-SNAPSHOT
keywords: [kafka, event-log, streaming]
