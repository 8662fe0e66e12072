package io.minikafka.console.http;

import static io.minikafka.security.acl.Operation.ALTER_CONFIGS;
import static io.minikafka.security.acl.Operation.CREATE;
import static io.minikafka.security.acl.Operation.DESCRIBE_CONFIGS;
import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.Operation.WRITE;
import static io.minikafka.security.acl.ResourceType.GROUP;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import com.google.protobuf.Message;
import io.minikafka.admin.v1.AclServiceCreateRequest;
import io.minikafka.admin.v1.AclServiceDeleteRequest;
import io.minikafka.admin.v1.AclServiceListRequest;
import io.minikafka.admin.v1.AuditServiceListRequest;
import io.minikafka.admin.v1.BackupServiceCreateRequest;
import io.minikafka.admin.v1.BrokerServiceCloseConnectionRequest;
import io.minikafka.admin.v1.BrokerServiceDescribeRequest;
import io.minikafka.admin.v1.BrokerServiceListConnectionsRequest;
import io.minikafka.admin.v1.BucketServiceDescribeRequest;
import io.minikafka.admin.v1.GroupServiceDeleteRequest;
import io.minikafka.admin.v1.GroupServiceDescribeConfigRequest;
import io.minikafka.admin.v1.GroupServiceDescribeRequest;
import io.minikafka.admin.v1.GroupServicePlanOffsetResetRequest;
import io.minikafka.admin.v1.GroupServiceRedriveDeadLettersRequest;
import io.minikafka.admin.v1.GroupServiceUndoOffsetResetRequest;
import io.minikafka.admin.v1.GroupServiceUpdateConfigRequest;
import io.minikafka.admin.v1.LogServiceRepairPartitionRequest;
import io.minikafka.admin.v1.LogServiceVerifyRequest;
import io.minikafka.admin.v1.QueueServicePauseRequest;
import io.minikafka.admin.v1.QueueServicePurgeRequest;
import io.minikafka.admin.v1.QueueServiceResumeRequest;
import io.minikafka.admin.v1.QuotaServiceListRequest;
import io.minikafka.admin.v1.QuotaServiceSetRequest;
import io.minikafka.admin.v1.RecordServiceProduceRequest;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.ScheduleServiceCancelJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceListJobsRequest;
import io.minikafka.admin.v1.ScheduleServicePauseRequest;
import io.minikafka.admin.v1.ScheduleServiceResumeRequest;
import io.minikafka.admin.v1.ScheduleServiceRunJobsRequest;
import io.minikafka.admin.v1.SchemaServiceDeleteRequest;
import io.minikafka.admin.v1.SchemaServiceDescribeRequest;
import io.minikafka.admin.v1.SchemaServiceRegisterRequest;
import io.minikafka.admin.v1.SchemaServiceUpdateConfigRequest;
import io.minikafka.admin.v1.SchemaServiceVerifyRequest;
import io.minikafka.admin.v1.TopicServiceAddPartitionsRequest;
import io.minikafka.admin.v1.TopicServiceDeleteRecordsRequest;
import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.admin.v1.TopicServiceDescribeRequest;
import io.minikafka.admin.v1.TopicServiceListPointsRequest;
import io.minikafka.admin.v1.TopicServiceRestoreRequest;
import io.minikafka.admin.v1.TopicServiceUpdateConfigRequest;
import io.minikafka.admin.v1.TransactionServiceAbortRequest;
import io.minikafka.admin.v1.TransactionServiceDescribeRequest;
import io.minikafka.admin.v1.UserServiceCreateRequest;
import io.minikafka.admin.v1.UserServiceDeleteRequest;
import io.minikafka.admin.v1.UserServiceListRequest;
import io.minikafka.admin.v1.UserServiceSetGroupsRequest;
import io.minikafka.admin.v1.UserServiceSetPasswordRequest;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Url;
import io.minikafka.security.acl.Access;
import java.util.function.Predicate;

/**
 * Decides which links a visitor is offered. Every link, button, tab and navigation entry passes
 * {@link #includes(Link)} when it is rendered, so a view adds its links without checking ACLs.
 *
 * <p>The tables here only say which admin call is behind each address. The broker's own rule for
 * that call decides. A view still leaves out an action that the state of its subject rules out.
 *
 * @param rules whether the broker would authorize a call of this visitor; logs no denial
 */
public record Offers(Access access, Predicate<Message> rules, boolean readOnly) {
  /** For a visitor to whom no ACLs apply. */
  public static final Offers ALL = new Offers(Access.UNRESTRICTED, _ -> true, false);

  /** Whether the link is shown. */
  public boolean includes(Link link) {
    return !(readOnly && link.opensDialog()) && includes(link.url());
  }

  /** Whether the visitor's ACLs allow what this address does. */
  public boolean includes(Url url) {
    if (access.isUnrestricted()) {
      return true;
    }
    String[] segments = url.path().substring(Url.ROOT.length()).split("/", 2);
    String view = segments.length > 1 ? segments[1] : "";
    return switch (segments[0]) {
      case "topics" -> topics(view, url);
      case "schemas" -> schemas(view, url.get("subject"));
      case "groups" -> groups(view, url.get("group"), url.get("topic"));
      case "transactions" -> transactions(view, url.get("id"));
      case "connections" ->
          view.equals("close")
              ? allows(BrokerServiceCloseConnectionRequest.newBuilder())
              : allows(BrokerServiceListConnectionsRequest.newBuilder());
      case "users" -> users(view);
      case "acls" -> acls(view);
      case "quotas" ->
          view.isEmpty()
              ? allows(QuotaServiceListRequest.newBuilder())
              : allows(QuotaServiceSetRequest.newBuilder());
      case "audit" -> allows(AuditServiceListRequest.newBuilder());
      case "broker" -> allows(BrokerServiceDescribeRequest.newBuilder());
      case "bucket" -> allows(BucketServiceDescribeRequest.newBuilder());
      case "backup" -> allows(BackupServiceCreateRequest.newBuilder());
      case "verify" ->
          view.isEmpty()
              ? allows(LogServiceVerifyRequest.newBuilder()) || access.allowsAny(READ, TOPIC)
              : allows(LogServiceRepairPartitionRequest.newBuilder());
      default -> true;
    };
  }

  /** Whether the broker would authorize this call, for a choice within a form. */
  public boolean allows(Message.Builder call) {
    return rules.test(call.build());
  }

  private boolean topics(String view, Url url) {
    String[] segments = view.split("/", 2);
    return switch (segments[0]) {
      case "" -> true;
      case "~create" -> access.allowsCluster(CREATE) || access.allowsAny(CREATE, TOPIC);
      case "~points" -> allows(TopicServiceListPointsRequest.newBuilder());
      case "~restore" -> allows(TopicServiceRestoreRequest.newBuilder());
      default ->
          allows(TopicServiceDescribeRequest.newBuilder().setName(segments[0]))
              && topic(segments[0], segments.length > 1 ? segments[1] : "", url);
    };
  }

  private boolean topic(String name, String view, Url url) {
    return switch (view) {
      case "settings" -> access.allows(DESCRIBE_CONFIGS, TOPIC, name);
      case "configure", "jobs/convert" ->
          allows(TopicServiceUpdateConfigRequest.newBuilder().setName(name));
      case "add-partitions" -> allows(TopicServiceAddPartitionsRequest.newBuilder().setName(name));
      case "delete-records" -> allows(TopicServiceDeleteRecordsRequest.newBuilder().setName(name));
      case "delete" -> allows(TopicServiceDeleteRequest.newBuilder().setName(name));
      case "jobs" -> allows(ScheduleServiceListJobsRequest.newBuilder().setTopic(name));
      case "jobs/run", "jobs/run-matches" ->
          allows(ScheduleServiceRunJobsRequest.newBuilder().setTopic(name));
      case "jobs/cancel", "jobs/cancel-matches" ->
          allows(ScheduleServiceCancelJobsRequest.newBuilder().setTopic(name));
      case "jobs/pause" -> allows(ScheduleServicePauseRequest.newBuilder().setTopic(name));
      case "jobs/resume" -> allows(ScheduleServiceResumeRequest.newBuilder().setTopic(name));
      // A copy can go to any topic.
      case "records/resend", "records/resend-matches" -> access.allowsAny(WRITE, TOPIC);
      case "records/produce" ->
          !url.get("offset").isEmpty()
              ? access.allowsAny(WRITE, TOPIC)
              : allows(RecordServiceProduceRequest.newBuilder().setTopic(name));
      default ->
          !view.startsWith("records")
              || allows(RecordServiceSearchRequest.newBuilder().setTopic(name));
    };
  }

  private boolean schemas(String view, String subject) {
    return switch (view) {
      case "subject" -> allows(SchemaServiceDescribeRequest.newBuilder().setSubject(subject));
      // For an existing subject, the dialog also checks a schema without registering it.
      case "register" ->
          subject.isEmpty()
              ? allows(SchemaServiceRegisterRequest.newBuilder()) || access.allowsAny(WRITE, TOPIC)
              : allows(SchemaServiceVerifyRequest.newBuilder().setSubject(subject));
      case "compatibility" ->
          allows(SchemaServiceUpdateConfigRequest.newBuilder().setSubject(subject));
      case "delete" -> allows(SchemaServiceDeleteRequest.newBuilder().setSubject(subject));
      default -> true;
    };
  }

  private boolean groups(String view, String group, String topic) {
    return switch (view) {
      case "" -> true;
      case "choose" -> access.allowsAny(ALTER_CONFIGS, GROUP);
      case "configs" -> allows(GroupServiceDescribeConfigRequest.newBuilder().setGroup(group));
      case "configure" -> allows(GroupServiceUpdateConfigRequest.newBuilder().setGroup(group));
      case "delete" -> allows(GroupServiceDeleteRequest.newBuilder().setGroup(group));
      case "undo" -> allows(GroupServiceUndoOffsetResetRequest.newBuilder().setGroup(group));
      case "redrive" -> allows(GroupServiceRedriveDeadLettersRequest.newBuilder().setGroup(group));
      case "pause" -> allows(QueueServicePauseRequest.newBuilder().setGroup(group));
      case "resume" -> allows(QueueServiceResumeRequest.newBuilder().setGroup(group));
      case "purge", "dismiss" -> allows(QueueServicePurgeRequest.newBuilder().setGroup(group));
      case "reset", "skip" -> {
        var plan = GroupServicePlanOffsetResetRequest.newBuilder().setGroup(group);
        if (!topic.isEmpty()) {
          plan.addPartitionsBuilder().setTopic(topic);
        }
        yield allows(plan);
      }
      default -> allows(GroupServiceDescribeRequest.newBuilder().setGroup(group));
    };
  }

  private boolean transactions(String view, String id) {
    return switch (view) {
      case "detail" ->
          allows(TransactionServiceDescribeRequest.newBuilder().setTransactionalId(id));
      case "abort" -> allows(TransactionServiceAbortRequest.newBuilder().setTransactionalId(id));
      default -> true;
    };
  }

  private boolean users(String view) {
    return switch (view) {
      case "create" -> allows(UserServiceCreateRequest.newBuilder());
      case "password" -> allows(UserServiceSetPasswordRequest.newBuilder());
      case "groups" -> allows(UserServiceSetGroupsRequest.newBuilder());
      case "delete" -> allows(UserServiceDeleteRequest.newBuilder());
      default -> allows(UserServiceListRequest.newBuilder());
    };
  }

  private boolean acls(String view) {
    return switch (view) {
      case "create", "allow" -> allows(AclServiceCreateRequest.newBuilder());
      case "delete" -> allows(AclServiceDeleteRequest.newBuilder());
      default -> allows(AclServiceListRequest.newBuilder());
    };
  }
}
