package io.minikafka.directory;

import static io.minikafka.codec.Field.field;

import io.minikafka.PartitionId;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The reused offsets against which the broker still checks consumers. They are stored, so that the
 * check continues after a restart or failover. Immutable.
 *
 * @param firstRestore the epoch of the first restore among them; 0 if there is none
 * @param lastRestore the epoch of the last
 * @param positions what the broker has last stored about its clients
 */
public record RecentLosses(
    int firstRestore,
    int lastRestore,
    Map<PartitionId, Loss> partitions,
    List<Position> positions,
    Removal removal) {
  public static final String NAME = "recent-losses";

  static final RecentLosses NONE = new RecentLosses(0, 0, Map.of(), List.of(), Removal.NONE);

  private static final Codec<PartitionId> PARTITION =
      Messages.of(
          PartitionId::new,
          field("topic", Codecs.ID, PartitionId::topicId),
          field("partition", Codecs.U32, PartitionId::partition));

  private static final Codec<Loss> LOSS =
      Messages.of(
          (id, epoch, from, end) -> new Loss(id, epoch, from, end, OptionalLong.empty()),
          field("partition", PARTITION, Loss::partition),
          field("epoch", Codecs.U32, Loss::epoch),
          field("from", Codecs.U64, Loss::from),
          field("end", Codecs.U64, Loss::end));

  private static final Codec<Client> CLIENT =
      Messages.of(
          Client::new,
          field("host", Codecs.STR, Client::host),
          field("clientIdHash", Codecs.I64, Client::clientIdHash));

  private static final Codec<Position> POSITION =
      Messages.of(
          (kind, client, id, epoch, offset, from) ->
              new Position(Kind.of(kind), client, id, epoch, offset, from),
          field("kind", Codecs.U8, (Position one) -> one.kind.code),
          field("client", CLIENT, Position::client),
          field("partition", PARTITION, Position::partition),
          field("epoch", Codecs.U32, Position::epoch),
          field("offset", Codecs.I64, Position::offset),
          field("from", Codecs.U64, Position::from));

  private static final Codec<Member> MEMBER =
      Messages.of(
          Member::new,
          field("groupHash", Codecs.I64, Member::groupHash),
          field("clientIdHash", Codecs.I64, Member::clientIdHash));

  private static final Codec<Map.Entry<PartitionId, Long>> END =
      Messages.of(
          Map::entry,
          field("partition", PARTITION, Map.Entry::getKey),
          field("offset", Codecs.U64, Map.Entry::getValue));

  private static final Codec<Removal> REMOVAL =
      Messages.of(
          (members, ends) ->
              new Removal(
                  Set.copyOf(members),
                  ends.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue))),
          field("members", Codecs.list(MEMBER), (Removal all) -> List.copyOf(all.members)),
          field("ends", Codecs.list(END), (Removal all) -> List.copyOf(all.ends.entrySet())));

  static final Codec<RecentLosses> FORMAT =
      Messages.of(
          (first, last, losses, positions, removal) ->
              new RecentLosses(first, last, byPartition(losses.stream()), positions, removal),
          field("firstRestore", Codecs.U32, RecentLosses::firstRestore),
          field("lastRestore", Codecs.U32, RecentLosses::lastRestore),
          field(
              "losses",
              Codecs.list(LOSS),
              (RecentLosses all) -> List.copyOf(all.partitions.values())),
          field("positions", Codecs.list(POSITION), RecentLosses::positions),
          field("removal", REMOVAL, RecentLosses::removal));

  /**
   * An {@link EpochStore.Reuse} that is known, or likely, to have invalidated positions.
   *
   * @param atNanos empty if it happened before this start
   */
  public record Loss(PartitionId partition, int epoch, long from, long end, OptionalLong atNanos) {
    /** A consumer may have missed both. */
    private Loss merge(Loss other) {
      Loss last = epoch > other.epoch ? this : other;
      return new Loss(
          partition,
          last.epoch,
          Math.min(from, other.from),
          Math.min(end, other.end),
          last.atNanos);
    }
  }

  /** A process, as far as its requests tell. Several consumers can share a client ID. */
  public record Client(String host, long clientIdHash) {
    /** Stands for all clients on this host. */
    public Client wholeHost() {
      return new Client(host, Long.MIN_VALUE);
    }
  }

  /** What a {@link Position} states. */
  public enum Kind {
    /** The client has looked up the offset, or has read up to it, since the loss. */
    GIVEN(0),
    /** The client has received the offset as a commit to resume from since the loss. */
    COMMITTED(1),
    /** The client had reached the offset before the loss. */
    STALE(2),
    /** A group, in place of the client ID, has resumed. The offset is the client ID's hash. */
    RESUMED(3),
    /** The client was refused, and has not reset yet. With an empty host, it is a group. */
    RESETTING(4),
    /** The client is a removed member that has found no commit. */
    UNCOMMITTED(5),
    /** The client's member ID was refused. */
    UNKNOWN_MEMBER(6),
    /** One consumer had reached the offset before the loss, and has not fetched validly since. */
    PAUSED(7),
    /** A new connection that starts at the offset is not the paused consumer of its client. */
    CONTINUES(8),
    /** The client has committed the offset in the new epoch. The hash includes the group. */
    OWN_COMMIT(9),
    /** A connection has taken this PAUSED offset from below, and may be another consumer's. */
    TAKEN(10);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    /** Whether forgetting it can make a consumer skip records, and not only repeat them. */
    boolean preventsSkip() {
      return switch (this) {
        case STALE, RESETTING, UNCOMMITTED, UNKNOWN_MEMBER, PAUSED, TAKEN -> true;
        case GIVEN, COMMITTED, RESUMED, CONTINUES, OWN_COMMIT -> false;
      };
    }

    private static Kind of(int code) {
      return Stream.of(values())
          .filter(kind -> kind.code == code)
          .findAny()
          .orElseThrow(() -> new MalformedException("unknown kind of position " + code));
    }
  }

  /**
   * A fact about a client, on all of its connections.
   *
   * @param epoch the loss's, or 0 for any
   * @param from where a paused or resetting consumer must continue; 0 for the other kinds
   */
  public record Position(
      Kind kind, Client client, PartitionId partition, int epoch, long offset, long from) {
    public static final PartitionId ANY_PARTITION = new PartitionId(new UUID(0, 0), 0);

    public Position(Kind kind, Client client, PartitionId partition, int epoch, long offset) {
      this(kind, client, partition, epoch, offset, 0);
    }

    public Position inTopic(UUID topic) {
      return new Position(
          kind, client, new PartitionId(topic, partition.partition()), epoch, offset, from);
    }

    public Position withKind(Kind next) {
      return new Position(next, client, partition, epoch, offset, from);
    }

    public Position withFrom(long next) {
      return new Position(kind, client, partition, epoch, offset, next);
    }
  }

  /** Hashes, because the names can be long and are no longer in the groups' memory budget. */
  public record Member(long groupHash, long clientIdHash) {
    public static Member of(String group, String clientId) {
      return new Member(group.hashCode(), clientId.hashCode());
    }
  }

  /**
   * The members that the losses have removed from their groups. They discard their positions in all
   * partitions, also in those that have lost nothing.
   *
   * @param ends where each partition ended then
   */
  public record Removal(Set<Member> members, Map<PartitionId, Long> ends) {
    static final Removal NONE = new Removal(Set.of(), Map.of());

    public boolean contains(String group, Client client) {
      return members.contains(new Member(group.hashCode(), client.clientIdHash));
    }

    /** The earlier members may not have joined again yet, so their ends stay. */
    private Removal followedBy(Removal later) {
      Set<Member> allMembers = new HashSet<>(members);
      allMembers.addAll(later.members);
      Map<PartitionId, Long> allEnds = new HashMap<>(later.ends);
      allEnds.putAll(ends);
      return new Removal(allMembers, allEnds);
    }
  }

  public boolean isEmpty() {
    return firstRestore == 0 && partitions.isEmpty();
  }

  /** Whether there is neither a loss nor a position that has outlasted one. */
  public boolean isSettled() {
    return isEmpty() && positions.isEmpty();
  }

  /** Whether the partition was created after all of the losses, and after this start. */
  public boolean isNewPartition(Loss loss) {
    PartitionId id = loss.partition;
    return loss.end == 0 && !partitions.containsKey(id) && !removal.ends.containsKey(id);
  }

  public Optional<Loss> of(PartitionId id, LeaderEpochs epochs) {
    Loss own = partitions.get(id);
    long end = firstRestore == 0 ? Long.MAX_VALUE : epochs.endByRestore(id, firstRestore - 1);
    if (end == Long.MAX_VALUE) {
      return Optional.ofNullable(own);
    }
    var restore = new Loss(id, lastRestore, end, end, OptionalLong.empty());
    return Optional.of(own == null ? restore : own.merge(restore));
  }

  RecentLosses with(Stream<Loss> added) {
    return new RecentLosses(
        firstRestore,
        lastRestore,
        byPartition(Stream.concat(partitions.values().stream(), added)),
        positions,
        removal);
  }

  RecentLosses withRestore(int epoch) {
    return new RecentLosses(
        firstRestore == 0 ? epoch : firstRestore,
        epoch,
        partitions,
        positionsThatPreventSkips(),
        removal);
  }

  List<Position> positionsThatPreventSkips() {
    return positions.stream().filter(one -> one.kind.preventsSkip()).toList();
  }

  RecentLosses withPositions(List<Position> valid) {
    return new RecentLosses(firstRestore, lastRestore, partitions, valid, removal);
  }

  RecentLosses withRemoval(Removal later) {
    return new RecentLosses(
        firstRestore, lastRestore, partitions, positions, removal.followedBy(later));
  }

  private static Map<PartitionId, Loss> byPartition(Stream<Loss> losses) {
    return losses.collect(Collectors.toMap(Loss::partition, loss -> loss, Loss::merge));
  }
}
