package io.minikafka.frontend.nativeprotocol;

import static io.minikafka.security.acl.Operation.CREATE;
import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.Operation.WRITE;
import static io.minikafka.security.acl.ResourceType.GROUP;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.PartitionId;
import io.minikafka.protocol.Authenticate;
import io.minikafka.protocol.Call;
import io.minikafka.protocol.CreateTopic;
import io.minikafka.protocol.Fetch;
import io.minikafka.protocol.Heartbeat;
import io.minikafka.protocol.Hello;
import io.minikafka.protocol.InferKeyHash;
import io.minikafka.protocol.InitProducer;
import io.minikafka.protocol.JoinGroup;
import io.minikafka.protocol.LeaveGroup;
import io.minikafka.protocol.ListOffsets;
import io.minikafka.protocol.Metadata;
import io.minikafka.protocol.OffsetCommit;
import io.minikafka.protocol.OffsetFetch;
import io.minikafka.protocol.Produce;
import io.minikafka.result.Refusal;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import io.minikafka.topic.Topics;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** The authorization rule of every native request. A request without a rule is denied. */
record NativeRules(Access access, Topics topics) {
  /** The handler checks each topic and serves the allowed ones. */
  private static final Optional<Refusal> PER_TOPIC = Optional.empty();

  <Q> Optional<Refusal> check(Call<Q, ?> call, Q request) {
    return switch (request) {
      case Produce.RequestV2 r -> topic(WRITE, r.request().topic());
      case Produce.Request r -> topic(WRITE, r.topic());
      case Produce.RequestV0 r -> access.check(WRITE, TOPIC, r.topic());
      case Produce.RequestV3 _, Fetch.RequestV2 _ -> PER_TOPIC;
      case Fetch.Request _, Fetch.RequestV0 _, ListOffsets.Request _, Metadata.Request _ ->
          PER_TOPIC;
      case ListOffsets.RequestV0 r -> access.check(DESCRIBE, TOPIC, r.topic());
      case Metadata.RequestV0 r -> access.check(DESCRIBE, TOPIC, r.topic());
      case InitProducer.Request _ -> access.checkIdempotentWrite();
      case InferKeyHash.Request r -> access.check(WRITE, TOPIC, r.topic());
      case CreateTopic.Request r -> access.checkTopicOrCluster(CREATE, r.topic());
      case CreateTopic.RequestV0 r -> access.checkTopicOrCluster(CREATE, r.topic());
      case OffsetCommit.Request r ->
          offsets(READ, r.group(), r.partitions().stream().map(OffsetCommit.Partition::topic));
      case OffsetCommit.RequestV0 r ->
          member(r.group()).or(() -> access.check(READ, TOPIC, r.topic()));
      case OffsetFetch.Request r ->
          offsets(DESCRIBE, r.group(), r.partitions().stream().map(PartitionId::topicId));
      case OffsetFetch.RequestV0 r ->
          access
              .check(DESCRIBE, GROUP, r.group())
              .or(() -> access.check(DESCRIBE, TOPIC, r.topic()));
      case JoinGroup.Request r -> join(r.group(), r.topics());
      case JoinGroup.RequestV0 r -> join(r.group(), r.topics());
      case Heartbeat.Request r -> member(r.group());
      case Heartbeat.RequestV0 r -> member(r.group());
      case LeaveGroup.Request r -> member(r.group());
      case LeaveGroup.RequestV0 r -> member(r.group());
      case Hello.Request _, Authenticate.Request _ -> Optional.empty();
      default -> access.checkSuperUser(call.toString());
    };
  }

  private Optional<Refusal> member(String group) {
    return access.check(READ, GROUP, group);
  }

  private Optional<Refusal> join(String group, List<String> names) {
    return member(group).or(() -> access.checkTopics(DESCRIBE, names.stream()));
  }

  private Optional<Refusal> offsets(Operation operation, String group, Stream<UUID> ids) {
    return access
        .check(operation, GROUP, group)
        .or(() -> ids.flatMap(id -> topic(operation, id).stream()).findFirst());
  }

  /** The handler reports an unknown id. Ids are random, so that reveals nothing about names. */
  private Optional<Refusal> topic(Operation operation, UUID id) {
    return topics.nameOf(id).flatMap(name -> access.checkResolvedTopic(operation, name));
  }
}
