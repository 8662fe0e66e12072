package io.minikafka.frontend.grpc.call;

import static io.minikafka.security.acl.Operation.ALTER;
import static io.minikafka.security.acl.Operation.ALTER_CONFIGS;
import static io.minikafka.security.acl.Operation.CREATE;
import static io.minikafka.security.acl.Operation.DELETE;
import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.Operation.DESCRIBE_CONFIGS;
import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.Operation.WRITE;
import static io.minikafka.security.acl.ResourceType.GROUP;
import static io.minikafka.security.acl.ResourceType.TOPIC;
import static io.minikafka.security.acl.ResourceType.TRANSACTIONAL_ID;

import com.google.protobuf.Message;
import io.minikafka.admin.v1.AclServiceCreateRequest;
import io.minikafka.admin.v1.AclServiceDeleteRequest;
import io.minikafka.admin.v1.AclServiceExplainRequest;
import io.minikafka.admin.v1.AclServiceListRequest;
import io.minikafka.admin.v1.AuditServiceListRequest;
import io.minikafka.admin.v1.BrokerServiceCloseConnectionRequest;
import io.minikafka.admin.v1.BrokerServiceDescribeHealthRequest;
import io.minikafka.admin.v1.BrokerServiceDescribeRequest;
import io.minikafka.admin.v1.BrokerServiceDescribeUpgradeRequest;
import io.minikafka.admin.v1.BrokerServiceListConnectionsRequest;
import io.minikafka.admin.v1.BucketServiceDescribeRequest;
import io.minikafka.admin.v1.ClusterServiceDecommissionRequest;
import io.minikafka.admin.v1.ClusterServiceDescribeRequest;
import io.minikafka.admin.v1.GroupServiceApplyOffsetResetRequest;
import io.minikafka.admin.v1.GroupServiceDeleteOffsetsRequest;
import io.minikafka.admin.v1.GroupServiceDeleteRequest;
import io.minikafka.admin.v1.GroupServiceDescribeConfigRequest;
import io.minikafka.admin.v1.GroupServiceDescribeRequest;
import io.minikafka.admin.v1.GroupServiceListDeadLettersRequest;
import io.minikafka.admin.v1.GroupServiceListRequest;
import io.minikafka.admin.v1.GroupServicePlanOffsetResetRequest;
import io.minikafka.admin.v1.GroupServiceRedriveDeadLettersRequest;
import io.minikafka.admin.v1.GroupServiceStartQueueRequest;
import io.minikafka.admin.v1.GroupServiceUndoOffsetResetRequest;
import io.minikafka.admin.v1.GroupServiceUpdateConfigRequest;
import io.minikafka.admin.v1.GroupServiceWatchLagRequest;
import io.minikafka.admin.v1.LogServiceAppendRequest;
import io.minikafka.admin.v1.LogServiceFlushRequest;
import io.minikafka.admin.v1.LogServiceListSegmentsRequest;
import io.minikafka.admin.v1.LogServiceRepairPartitionRequest;
import io.minikafka.admin.v1.LogServiceTailRequest;
import io.minikafka.admin.v1.LogServiceVerifyRequest;
import io.minikafka.admin.v1.PartitionOffset;
import io.minikafka.admin.v1.QueueServiceDescribeRequest;
import io.minikafka.admin.v1.QueueServiceListJobsRequest;
import io.minikafka.admin.v1.QueueServicePauseRequest;
import io.minikafka.admin.v1.QueueServicePurgeRequest;
import io.minikafka.admin.v1.QueueServiceResumeRequest;
import io.minikafka.admin.v1.QuotaServiceListRequest;
import io.minikafka.admin.v1.QuotaServiceSetRequest;
import io.minikafka.admin.v1.RecordServiceProduceRequest;
import io.minikafka.admin.v1.RecordServiceReadRequest;
import io.minikafka.admin.v1.RecordServiceResendRequest;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.ScheduleServiceCancelJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceDescribeJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceListJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceListRequest;
import io.minikafka.admin.v1.ScheduleServicePauseRequest;
import io.minikafka.admin.v1.ScheduleServiceResumeRequest;
import io.minikafka.admin.v1.ScheduleServiceRunJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceSendJobsRequest;
import io.minikafka.admin.v1.SchemaSelector;
import io.minikafka.admin.v1.SchemaServiceDeleteRequest;
import io.minikafka.admin.v1.SchemaServiceDescribeConfigRequest;
import io.minikafka.admin.v1.SchemaServiceDescribeRequest;
import io.minikafka.admin.v1.SchemaServiceEncodeRequest;
import io.minikafka.admin.v1.SchemaServiceListRequest;
import io.minikafka.admin.v1.SchemaServiceListVersionsRequest;
import io.minikafka.admin.v1.SchemaServiceRegisterRequest;
import io.minikafka.admin.v1.SchemaServiceUpdateConfigRequest;
import io.minikafka.admin.v1.SchemaServiceVerifyRequest;
import io.minikafka.admin.v1.TopicPartitions;
import io.minikafka.admin.v1.TopicServiceAddPartitionsRequest;
import io.minikafka.admin.v1.TopicServiceCreateRequest;
import io.minikafka.admin.v1.TopicServiceDeleteRecordsRequest;
import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.admin.v1.TopicServiceListPointsRequest;
import io.minikafka.admin.v1.TopicServiceListRequest;
import io.minikafka.admin.v1.TopicServiceRestoreRequest;
import io.minikafka.admin.v1.TopicServiceUpdateConfigRequest;
import io.minikafka.admin.v1.TransactionServiceAbortRequest;
import io.minikafka.admin.v1.TransactionServiceDescribeRequest;
import io.minikafka.admin.v1.TransactionServiceListRequest;
import io.minikafka.admin.v1.UserServiceCreateRequest;
import io.minikafka.admin.v1.UserServiceDeleteRequest;
import io.minikafka.admin.v1.UserServiceListRequest;
import io.minikafka.admin.v1.UserServiceSetGroupsRequest;
import io.minikafka.admin.v1.UserServiceSetPasswordRequest;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.schema.Subjects;
import io.minikafka.registry.BuiltInRegistry;
import io.minikafka.registry.SubjectAccess.Action;
import io.minikafka.result.Refusal;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.SubjectAcls;
import io.minikafka.topic.Topic;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The authorization rule of every gRPC method. A method without a rule is denied. */
public record GrpcRules(Access access, ControlPlane controls) {
  /** The service returns only what the caller may see. */
  private static final Optional<Refusal> FILTERED = Optional.empty();

  /** Like {@link #check}, but it logs no denial. */
  public boolean allows(Message request) {
    return new GrpcRules(access.quiet(), controls).check(request).isEmpty();
  }

  /** Each method has a request type of its own. */
  Optional<Refusal> check(Message request) {
    if (access.isUnrestricted()) {
      return Optional.empty();
    }
    return switch (request) {
      case TopicServiceListRequest _,
          BrokerServiceDescribeHealthRequest _,
          GroupServiceListRequest _,
          TransactionServiceListRequest _,
          ScheduleServiceListRequest _,
          SchemaServiceListRequest _,
          SchemaServiceListVersionsRequest _ ->
          FILTERED;
      case TransactionServiceDescribeRequest r ->
          access.check(DESCRIBE, TRANSACTIONAL_ID, r.getTransactionalId());
      case TransactionServiceAbortRequest r ->
          access.check(WRITE, TRANSACTIONAL_ID, r.getTransactionalId());
      case AuditServiceListRequest _ -> access.check(READ, TOPIC, Topic.AUDIT);
      case TopicServiceCreateRequest r -> access.checkTopicOrCluster(CREATE, r.getName());
      case TopicServiceDeleteRequest r -> access.checkDeleteTopic(r.getName());
      case TopicServiceDescribeRequest r -> access.check(DESCRIBE, TOPIC, r.getName());
      case TopicServiceUpdateConfigRequest r -> access.check(ALTER_CONFIGS, TOPIC, r.getName());
      case TopicServiceAddPartitionsRequest r -> access.check(ALTER, TOPIC, r.getName());
      case TopicServiceDeleteRecordsRequest r -> access.check(DELETE, TOPIC, r.getName());
      case LogServiceListSegmentsRequest r -> access.check(DESCRIBE, TOPIC, r.getTopic());
      case LogServiceTailRequest r -> access.check(READ, TOPIC, r.getTopic());
      case LogServiceAppendRequest r -> access.check(WRITE, TOPIC, r.getTopic());
      case RecordServiceSearchRequest r -> access.check(READ, TOPIC, r.getTopic());
      case RecordServiceReadRequest r -> access.check(READ, TOPIC, r.getTopic());
      case RecordServiceProduceRequest r when r.hasResend() ->
          access
              .check(WRITE, TOPIC, r.getTopic())
              .or(() -> access.check(READ, TOPIC, r.getResend().getTopic()));
      case RecordServiceProduceRequest r ->
          encode(r.getTopic(), r.getKeyJson().getSchema(), r.getValueJson().getSchema())
              .or(() ->
                  r.hasEditOf()
                      ? access.check(READ, TOPIC, r.getEditOf().getTopic())
                      : Optional.empty());
      case RecordServiceResendRequest r ->
          access
              .check(WRITE, TOPIC, r.getTopic())
              .or(() -> access.check(READ, TOPIC, r.getSearch().getTopic()));
      case ScheduleServiceListJobsRequest r -> access.check(READ, TOPIC, r.getTopic());
      case ScheduleServiceDescribeJobsRequest r -> access.check(READ, TOPIC, r.getTopic());
      case ScheduleServiceCancelJobsRequest r -> access.check(WRITE, TOPIC, r.getTopic());
      case ScheduleServiceRunJobsRequest r -> access.check(WRITE, TOPIC, r.getTopic());
      case ScheduleServiceSendJobsRequest r -> access.check(WRITE, TOPIC, r.getTopic());
      case ScheduleServicePauseRequest r -> access.check(ALTER_CONFIGS, TOPIC, r.getTopic());
      case ScheduleServiceResumeRequest r -> access.check(ALTER_CONFIGS, TOPIC, r.getTopic());
      case SchemaServiceDescribeRequest r -> subject(r.getSubject());
      case SchemaServiceVerifyRequest r -> subject(r.getSubject());
      case SchemaServiceDescribeConfigRequest r ->
          r.getSubject().isEmpty() ? Optional.empty() : subject(r.getSubject());
      case SchemaServiceRegisterRequest r -> subject(Action.REGISTER, r.getSubject());
      case SchemaServiceDeleteRequest r -> subject(Action.DELETE, r.getSubject());
      case SchemaServiceUpdateConfigRequest r -> subject(Action.CONFIGURE, r.getSubject());
      case SchemaServiceEncodeRequest r -> encode(r.getTopic(), r.getSchema());
      case LogServiceVerifyRequest r -> oneOrAllTopics(READ, r.getTopic());
      case LogServiceFlushRequest r -> oneOrAllTopics(WRITE, r.getTopic());
      case GroupServiceDescribeRequest r -> access.check(DESCRIBE, GROUP, r.getGroup());
      case GroupServiceWatchLagRequest r ->
          r.getGroupsList().stream()
              .flatMap(group -> access.check(DESCRIBE, GROUP, group).stream())
              .findFirst();
      case GroupServiceDescribeConfigRequest r ->
          access.check(DESCRIBE_CONFIGS, GROUP, r.getGroup());
      case GroupServiceUpdateConfigRequest r -> access.check(ALTER_CONFIGS, GROUP, r.getGroup());
      case GroupServiceDeleteRequest r -> access.check(DELETE, GROUP, r.getGroup());
      case GroupServiceDeleteOffsetsRequest r ->
          access.check(DELETE, GROUP, r.getGroup()).or(() -> read(r.getPartitionsList()));
      case GroupServiceStartQueueRequest r ->
          access.check(READ, GROUP, r.getGroup()).or(() -> access.check(READ, TOPIC, r.getTopic()));
      case GroupServiceApplyOffsetResetRequest r ->
          controls.resets().checkApply(access, r.getToken());
      // For these four, the service also checks the topics that it finds through the group.
      case GroupServicePlanOffsetResetRequest r -> plan(r);
      case GroupServiceUndoOffsetResetRequest r -> access.check(READ, GROUP, r.getGroup());
      case GroupServiceListDeadLettersRequest r -> access.check(DESCRIBE, GROUP, r.getGroup());
      case GroupServiceRedriveDeadLettersRequest r -> access.check(READ, GROUP, r.getGroup());
      case QueueServiceDescribeRequest r -> access.check(DESCRIBE, GROUP, r.getGroup());
      case QueueServicePauseRequest r -> access.check(ALTER_CONFIGS, GROUP, r.getGroup());
      case QueueServiceResumeRequest r -> access.check(ALTER_CONFIGS, GROUP, r.getGroup());
      // For these two, the service checks the group's topics.
      case QueueServiceListJobsRequest r -> access.check(READ, GROUP, r.getGroup());
      case QueueServicePurgeRequest r -> access.check(READ, GROUP, r.getGroup());
      case BrokerServiceDescribeRequest _,
          BrokerServiceDescribeUpgradeRequest _,
          BrokerServiceListConnectionsRequest _,
          BucketServiceDescribeRequest _,
          ClusterServiceDescribeRequest _,
          TopicServiceListPointsRequest _,
          UserServiceListRequest _,
          AclServiceExplainRequest _,
          AclServiceListRequest _ ->
          access.checkCluster(DESCRIBE);
      case BrokerServiceCloseConnectionRequest _,
          ClusterServiceDecommissionRequest _,
          LogServiceRepairPartitionRequest _,
          TopicServiceRestoreRequest _,
          UserServiceCreateRequest _,
          UserServiceSetPasswordRequest _,
          UserServiceSetGroupsRequest _,
          UserServiceDeleteRequest _,
          AclServiceCreateRequest _,
          AclServiceDeleteRequest _ ->
          access.checkCluster(ALTER);
      case Message r when r.getDescriptorForType().getFullName().startsWith("grpc.reflection.") ->
          Optional.empty();
      case QuotaServiceListRequest _ -> access.checkCluster(DESCRIBE_CONFIGS);
      case QuotaServiceSetRequest _ -> access.checkCluster(ALTER_CONFIGS);
      default ->
          access.checkSuperUser(
              request
                  .getDescriptorForType()
                  .getName()
                  .replaceFirst("Service(.*)Request", "Service/$1"));
    };
  }

  /** Errors of encoding quote the schema, so a subject that is named must be visible. */
  private Optional<Refusal> encode(String topic, SchemaSelector... schemas) {
    return access
        .check(WRITE, TOPIC, topic)
        .or(() ->
            Stream.of(schemas)
                .map(SchemaSelector::getSubject)
                .filter(name -> !name.isEmpty())
                .flatMap(name -> subject(name).stream())
                .findFirst());
  }

  /** Without the built-in registry, the service refuses every change. */
  private Optional<Refusal> subject(Action action, String name) {
    return controls
        .registry()
        .map(registry -> new SubjectAcls(access, registry))
        .filter(who ->
            action == Action.READ
                ? !seesSubject(controls, access, name)
                : !who.allows(action, name) && !who.mayPresent(action, name))
        .map(who -> who.deny(action, name));
  }

  private Optional<Refusal> subject(String name) {
    if (controls.registry().isPresent()) {
      return subject(Action.READ, name);
    }
    return Subjects.topicOf(name)
        .map(topic -> access.checkTopicOrCluster(DESCRIBE, topic))
        .orElseGet(() -> access.checkCluster(DESCRIBE));
  }

  private Optional<Refusal> oneOrAllTopics(Operation operation, String topic) {
    return topic.isEmpty() ? access.checkCluster(ALTER) : access.check(operation, TOPIC, topic);
  }

  private Optional<Refusal> plan(GroupServicePlanOffsetResetRequest request) {
    return access
        .check(READ, GROUP, request.getGroup())
        .or(() -> read(request.getPartitionsList()))
        .or(() ->
            access.checkTopics(
                READ,
                request.getOffsets().getOffsetsList().stream().map(PartitionOffset::getTopic)))
        .or(() ->
            request.hasFromGroup()
                ? access.check(DESCRIBE, GROUP, request.getFromGroup())
                : Optional.empty());
  }

  private Optional<Refusal> read(List<TopicPartitions> partitions) {
    return access.checkTopics(READ, partitions.stream().map(TopicPartitions::getTopic));
  }

  public static boolean seesSubject(ControlPlane controls, Access access, String subject) {
    if (controls.registry().isPresent()) {
      BuiltInRegistry registry = controls.registry().get();
      return registry.shows(new SubjectAcls(access, registry), subject);
    }
    return access.allowsCluster(Operation.DESCRIBE)
        || Subjects.topicOf(subject).filter(access::seesTopic).isPresent();
  }
}
