package io.minikafka.frontend.kafka;

import static io.minikafka.security.acl.Operation.ALTER;
import static io.minikafka.security.acl.Operation.ALTER_CONFIGS;
import static io.minikafka.security.acl.Operation.DELETE;
import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.Operation.DESCRIBE_CONFIGS;
import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.Operation.WRITE;
import static io.minikafka.security.acl.ResourceType.GROUP;
import static io.minikafka.security.acl.ResourceType.TRANSACTIONAL_ID;

import io.minikafka.result.Refusal;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** The authorization rule of every Kafka API. An API without a rule is denied. */
record KafkaRules(Access access) {
  /** The handler checks or filters each resource with {@link KafkaCall#access}. */
  private static final Errors PER_RESOURCE = Errors.NONE;

  /** Returns the error that fails the whole request, or NONE. */
  Errors check(String api, ApiMessage request) {
    return switch (request) {
      case ProduceRequestData _,
          FetchRequestData _,
          MetadataRequestData _,
          ListOffsetsRequestData _,
          OffsetForLeaderEpochRequestData _,
          DescribeProducersRequestData _,
          ListTransactionsRequestData _,
          DescribeTransactionsRequestData _,
          FindCoordinatorRequestData _,
          OffsetFetchRequestData _,
          DescribeGroupsRequestData _,
          ConsumerGroupDescribeRequestData _,
          ShareGroupDescribeRequestData _,
          DescribeShareGroupOffsetsRequestData _,
          ListGroupsRequestData _,
          DeleteGroupsRequestData _,
          CreateTopicsRequestData _,
          DeleteTopicsRequestData _,
          CreatePartitionsRequestData _,
          DeleteRecordsRequestData _,
          DescribeConfigsRequestData _,
          AlterConfigsRequestData _,
          IncrementalAlterConfigsRequestData _ ->
          PER_RESOURCE;
      case HeartbeatRequestData r -> group(READ, r.groupId());
      case JoinGroupRequestData r -> group(READ, r.groupId());
      case SyncGroupRequestData r -> group(READ, r.groupId());
      case LeaveGroupRequestData r -> group(READ, r.groupId());
      // The handlers of these also check each topic.
      case ConsumerGroupHeartbeatRequestData r -> group(READ, r.groupId());
      case OffsetCommitRequestData r -> group(READ, r.groupId());
      case OffsetDeleteRequestData r -> group(DELETE, r.groupId());
      case ShareGroupHeartbeatRequestData r -> group(READ, r.groupId());
      case ShareFetchRequestData r -> group(READ, Objects.requireNonNullElse(r.groupId(), ""));
      case ShareAcknowledgeRequestData r ->
          group(READ, Objects.requireNonNullElse(r.groupId(), ""));
      case AlterShareGroupOffsetsRequestData r -> group(READ, r.groupId());
      case DeleteShareGroupOffsetsRequestData r -> group(DELETE, r.groupId());
      case AddPartitionsToTxnRequestData r -> transaction(r.v3AndBelowTransactionalId());
      case AddOffsetsToTxnRequestData r -> transactionAndGroup(r.transactionalId(), r.groupId());
      case TxnOffsetCommitRequestData r -> transactionAndGroup(r.transactionalId(), r.groupId());
      case EndTxnRequestData r -> transaction(r.transactionalId());
      case InitProducerIdRequestData r ->
          r.transactionalId() == null
              ? cluster(access.checkIdempotentWrite())
              : transaction(r.transactionalId());
      case DescribeLogDirsRequestData _,
          ListPartitionReassignmentsRequestData _,
          DescribeAclsRequestData _,
          DescribeUserScramCredentialsRequestData _ ->
          cluster(access.checkCluster(DESCRIBE));
      case CreateAclsRequestData _,
          DeleteAclsRequestData _,
          AlterPartitionReassignmentsRequestData _,
          AlterUserScramCredentialsRequestData _ ->
          cluster(access.checkCluster(ALTER));
      case ListConfigResourcesRequestData _, DescribeClientQuotasRequestData _ ->
          cluster(access.checkCluster(DESCRIBE_CONFIGS));
      case AlterClientQuotasRequestData _ -> cluster(access.checkCluster(ALTER_CONFIGS));
      // DescribeCluster returns what every Metadata response contains.
      case ApiVersionsRequestData _,
          SaslHandshakeRequestData _,
          SaslAuthenticateRequestData _,
          DescribeClusterRequestData _ ->
          Errors.NONE;
      default -> cluster(access.checkSuperUser(api));
    };
  }

  private Errors group(Operation operation, String group) {
    return access.denies(operation, GROUP, group) ? Errors.GROUP_AUTHORIZATION_FAILED : Errors.NONE;
  }

  private Errors transaction(String id) {
    return access.denies(WRITE, TRANSACTIONAL_ID, id)
        ? Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
        : Errors.NONE;
  }

  private Errors transactionAndGroup(String id, String group) {
    Errors denial = transaction(id);
    return denial == Errors.NONE ? group(READ, group) : denial;
  }

  private static Errors cluster(Optional<Refusal> denial) {
    return denial.isPresent() ? Errors.CLUSTER_AUTHORIZATION_FAILED : Errors.NONE;
  }
}
