package io.minikafka.group;

import static io.minikafka.group.ClassicDriver.SESSION_MS;

import io.minikafka.PartitionId;
import io.minikafka.codec.Bytes;
import io.minikafka.group.classic.ClassicRequest;
import io.minikafka.group.classic.ClassicResponse.Joined;
import io.minikafka.group.classic.ClassicResponse.MemberIdRequired;
import io.minikafka.group.classic.ClassicResponse.Synced;
import io.minikafka.group.classic.MemberMetadata;
import io.minikafka.group.classic.MemberMetadata.Protocol;
import io.minikafka.group.consumer.ConsumerHeartbeat;
import io.minikafka.group.consumer.ConsumerMember;
import io.minikafka.group.consumer.ConsumerResponse;
import io.minikafka.result.CoordinatorError;
import io.minikafka.transaction.PartitionOffset;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;

/**
 * One consumer process of either protocol, which reads topic "t". Each {@link #step} handles a
 * response or sends a request. It keeps consuming revoked partitions until its next request.
 */
final class MixedMember {
  static final int PARTITIONS = 7;

  enum Kind {
    EAGER,
    COOPERATIVE,
    CONSUMER
  }

  private enum Next {
    JOIN,
    SYNC,
    HEARTBEAT
  }

  final Kind kind;
  final String instance;
  final Set<Integer> owned = new TreeSet<>();
  int rebalanceMs = Integer.MAX_VALUE;

  /** A fault: only the leader, and not the broker, learns what a cooperative member owns. */
  boolean hidesOwned;

  /** Until then, the broker must not give its partitions to another member. */
  long sessionEndMs;

  /** Whether it ever had to drop partitions without the chance to commit. */
  boolean wasFenced;

  private final ClassicDriver driver;
  private Set<Integer> assigned = Set.of();
  private String id;
  private int generation;
  private Next next = Next.JOIN;
  private Joined joined;
  private CompletableFuture<Object> response;

  MixedMember(ClassicDriver driver, Kind kind, String instance, String consumerId) {
    this.driver = driver;
    this.kind = kind;
    this.instance = instance;
    this.id = kind == Kind.CONSUMER ? consumerId : "";
  }

  /** Returns the response that it handled, if any. */
  Object step() {
    if (response == null) {
      response = kind == Kind.CONSUMER ? consumerHeartbeat(generation) : classicRequest();
    } else if (response.isDone()) {
      Object result = response.resultNow();
      response = null;
      handle(result);
      return result;
    }
    return null;
  }

  /** Sends the next request and handles its response, unless that has to wait. */
  Object call() {
    if (response == null) {
      step();
    }
    return step();
  }

  void loseResponse() {
    if (response != null) {
      response = CompletableFuture.completedFuture("disconnected");
    }
  }

  void rejoin() {
    next = Next.JOIN;
  }

  /** A static classic member sends nothing. */
  void close() {
    owned.clear();
    if (kind == Kind.CONSUMER) {
      int epoch =
          instance.isEmpty() ? ConsumerHeartbeat.LEAVE : ConsumerHeartbeat.LEAVE_TEMPORARILY;
      var _ = consumerHeartbeat(epoch);
    } else if (instance.isEmpty()) {
      var _ = send(new ClassicRequest.Leave(List.of(identity())));
    }
  }

  /** Commits its partitions, unless it has none or is waiting for a response. */
  Object commit() {
    var offsets = owned.stream().map(p -> new PartitionOffset(partition(p), 1, -1, "")).toList();
    return offsets.isEmpty() || response != null
        ? CoordinatorError.NONE
        : send(new KafkaCommit(identity(), generation, offsets)).resultNow();
  }

  private void handle(Object result) {
    switch (result) {
      case ConsumerResponse.Accepted accepted -> {
        generation = accepted.epoch();
        take(accepted.assignment().orElseThrow().stream().map(PartitionId::partition).toList());
      }
      case MemberIdRequired(String required) -> id = required;
      case Joined done -> {
        joined = done;
        id = done.member();
        generation = done.generation();
        next = Next.SYNC;
      }
      case Synced synced -> {
        var assignment = ConsumerProtocol.deserializeAssignment(bigEndian(synced.assignment()));
        take(assignment.partitions().stream().map(TopicPartition::partition).toList());
        next = assigned.containsAll(owned) ? Next.HEARTBEAT : Next.JOIN;
      }
      case CoordinatorError.NONE -> {}
      case ConsumerResponse.Failed _ -> fence();
      case CoordinatorError.ILLEGAL_GENERATION -> fence();
      case CoordinatorError.UNKNOWN_MEMBER_ID -> {
        fence();
        id = "";
      }
      case CoordinatorError.FENCED_INSTANCE_ID, CoordinatorError.INCONSISTENT_GROUP_PROTOCOL ->
          throw new AssertionError("a fatal error: " + result);
      default -> next = Next.JOIN;
    }
  }

  private void take(List<Integer> partitions) {
    assigned = Set.copyOf(partitions);
    owned.addAll(partitions);
  }

  private void fence() {
    wasFenced |= !owned.isEmpty();
    owned.clear();
    assigned = Set.of();
    generation = 0;
    next = Next.JOIN;
  }

  private CompletableFuture<Object> consumerHeartbeat(int epoch) {
    var sender = new ConsumerMember.Client(id, instance, "", "c", "h", 0, rebalanceMs);
    owned.retainAll(assigned);
    Set<PartitionId> ids = owned.stream().map(MixedMember::partition).collect(Collectors.toSet());
    return renewing(
        send(new ConsumerHeartbeat(sender, epoch, List.of("t"), null, null, ids, _ -> true)));
  }

  private CompletableFuture<Object> classicRequest() {
    return renewing(
        send(
            switch (next) {
              case JOIN -> join();
              case SYNC ->
                  new ClassicRequest.Sync(
                      identity(),
                      generation,
                      Optional.of(joined.protocolType()),
                      Optional.of(joined.protocol()),
                      assign());
              case HEARTBEAT -> new ClassicRequest.Heartbeat(identity(), generation);
            }));
  }

  private CompletableFuture<Object> renewing(CompletableFuture<Object> pending) {
    return pending.thenApply(result -> {
      if (result instanceof Joined
          || result instanceof Synced
          || result instanceof ConsumerResponse.Accepted
          || result == CoordinatorError.NONE) {
        sessionEndMs = driver.nowMs() + SESSION_MS;
      }
      return result;
    });
  }

  private ClassicRequest join() {
    owned.retainAll(kind == Kind.EAGER ? Set.of() : assigned);
    var forLeader = new BitSet();
    owned.forEach(forLeader::set);
    var subscription =
        new Subscription(
            List.of("t"),
            ByteBuffer.wrap(forLeader.toByteArray()),
            hidesOwned ? List.of() : owned.stream().map(p -> new TopicPartition("t", p)).toList());
    Bytes metadata = Bytes.of(Utils.toArray(ConsumerProtocol.serializeSubscription(subscription)));
    // The kinds prefer different protocols, so the elected one is not always a member's first.
    var protocols = List.of(new Protocol("range", metadata), new Protocol("sticky", metadata));
    var member =
        new MemberMetadata(
            id,
            instance,
            "c",
            "h",
            SESSION_MS,
            rebalanceMs,
            kind == Kind.EAGER ? protocols : protocols.reversed(),
            Bytes.EMPTY);
    return new ClassicRequest.Join(member, "consumer", true, true);
  }

  /** Round-robin. A partition that another member still owns waits for the next rebalance. */
  private Map<String, Bytes> assign() {
    List<MemberMetadata> members = joined.members();
    Map<Integer, String> owners = new HashMap<>();
    for (MemberMetadata member : members) {
      var sent = ConsumerProtocol.deserializeSubscription(bigEndian(member.metadata("range")));
      BitSet.valueOf(sent.userData()).stream().forEach(p -> owners.put(p, member.id()));
    }
    Map<String, Bytes> assignments = new HashMap<>();
    for (int i = 0; i < members.size(); i++) {
      String member = members.get(i).id();
      List<TopicPartition> share = new ArrayList<>();
      for (int p = i; p < PARTITIONS; p += members.size()) {
        if (owners.getOrDefault(p, member).equals(member)) {
          share.add(new TopicPartition("t", p));
        }
      }
      ByteBuffer encoded = ConsumerProtocol.serializeAssignment(new Assignment(share));
      assignments.put(member, Bytes.of(Utils.toArray(encoded)));
    }
    return assignments;
  }

  private CompletableFuture<Object> send(GroupRequest request) {
    return driver.ask(ticket -> new GroupEvent.Request(ticket, "g", request));
  }

  private MemberIdentity identity() {
    return new MemberIdentity(id, instance);
  }

  private static PartitionId partition(int index) {
    return new PartitionId(ClassicDriver.PARTITION.topicId(), index);
  }

  private static ByteBuffer bigEndian(Bytes bytes) {
    return ByteBuffer.wrap(bytes.toArray());
  }
}
