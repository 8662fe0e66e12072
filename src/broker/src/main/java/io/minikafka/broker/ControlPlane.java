package io.minikafka.broker;

import io.minikafka.audit.AuditReader;
import io.minikafka.broker.api.StopSignal;
import io.minikafka.broker.deadletter.DeadLetterQueues;
import io.minikafka.broker.groups.GroupInspection;
import io.minikafka.broker.groups.TransactionAdministration;
import io.minikafka.broker.logs.LogAdministration;
import io.minikafka.broker.offsets.GroupDeletion;
import io.minikafka.broker.offsets.OffsetResets;
import io.minikafka.broker.queue.admin.QueueAdministration;
import io.minikafka.broker.records.RecordAccess;
import io.minikafka.broker.schedule.admin.ScheduleAdministration;
import io.minikafka.broker.schema.SchemaCache;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.registry.BuiltInRegistry;
import io.minikafka.security.Security;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * All that an operator can ask the broker, one part for each service.
 *
 * @param topics topics and their settings
 * @param groups consumer groups, how they are
 * @param deletions of groups, and of what they have committed
 * @param resets of what they have committed
 * @param logs what is in the logs of partitions
 * @param records searches, and whole records
 * @param schemas decodes and encodes records, with an outside registry or the built-in one
 * @param registry the built-in schema registry; empty if an outside one is configured
 * @param broker the broker itself, and who is connected to it
 * @param bucket present if the broker has one
 * @param health created on demand, so that a start does not load it
 * @param auditTrail also created on demand
 * @param stopping told when the broker begins to stop
 */
public record ControlPlane(
    TopicAdministration topics,
    GroupInspection groups,
    GroupDeletion deletions,
    TransactionAdministration transactions,
    OffsetResets resets,
    DeadLetterQueues deadLetters,
    QueueAdministration queues,
    LogAdministration logs,
    RecordAccess records,
    ScheduleAdministration schedules,
    Optional<SchemaCache> schemas,
    Optional<BuiltInRegistry> registry,
    BrokerAdministration broker,
    Optional<BucketAdministration> bucket,
    UpgradeAdministration upgrade,
    Supplier<HealthSources> health,
    Security security,
    Supplier<AuditReader> auditTrail,
    StopSignal stopping) {}
