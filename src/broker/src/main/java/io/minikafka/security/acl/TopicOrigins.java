package io.minikafka.security.acl;

import static io.minikafka.codec.Field.field;
import static io.minikafka.security.acl.Operation.READ;

import io.minikafka.TopicIds;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import io.minikafka.result.Result;
import io.minikafka.security.store.SecurityDependencies;
import io.minikafka.security.store.StoredValue;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stores the {@link TopicOrigin} of restored topics and dead-letter topics, even while security is
 * disabled. Thread-safe.
 *
 * <p>An origin is durable before its records are visible, so a crash exposes no records. It belongs
 * to a topic's ID, so a later topic of the same name inherits nothing. Origins are not ACLs, so a
 * tool that replaces all ACLs cannot remove them.
 */
public final class TopicOrigins {
  private static final String NAME = "topic-origins";

  /** Relative to the data directory. */
  public static final String FILE = "meta/" + StoredValue.PREFIX + NAME;

  private static final Codec<Index> CODEC =
      Messages.of(Index::of, field("origins", Codecs.list(TopicOrigin.CODEC), Index::all));

  private final StoredValue<Index> stored;
  private final List<TopicOrigin> expected = new CopyOnWriteArrayList<>();
  private final Runnable onChange;
  private final Function<String, Optional<UUID>> ids;

  private record Index(List<TopicOrigin> all, Map<String, List<TopicOrigin>> byName) {
    static Index of(List<TopicOrigin> all) {
      return new Index(all, all.stream().collect(Collectors.groupingBy(TopicOrigin::name)));
    }

    List<TopicOrigin> named(String name) {
      return byName.getOrDefault(name, List.of());
    }

    TopicOrigin find(UUID id, String name) {
      return named(name).stream()
          .filter(origin -> origin.id().equals(id))
          .findAny()
          .orElseGet(() -> TopicOrigin.implied(id, name));
    }
  }

  public TopicOrigins(SecurityDependencies dependencies, Runnable onChange) {
    this.onChange = onChange;
    this.ids = name -> dependencies.topics().apply(name).map(Topic::id);
    stored =
        new StoredValue<>(
            dependencies.meta(), dependencies.worker(), NAME, CODEC, Index.of(List.of()));
  }

  public TopicOrigin of(UUID id, String name) {
    return stored.get().find(id, name);
  }

  /**
   * Reads the origin of a topic from an earlier version of {@link #FILE}, such as the one in a
   * recovery point.
   */
  public static TopicOrigin read(Optional<ByteBuffer> value, UUID id, String name) {
    return value
        .map(bytes -> CODEC.readAll(bytes.slice().order(ByteOrder.LITTLE_ENDIAN)).find(id, name))
        .orElseGet(() -> TopicOrigin.implied(id, name));
  }

  /**
   * Applies an origin to the reads of its name until {@link #endRestore}, although the restored
   * topic is not published yet. A request is authorized before its topic is looked up. Without
   * this, a fetch could be authorized just before the topic is published, and then read it.
   */
  public void expect(TopicOrigin origin) {
    expected.add(origin);
    onChange.run();
  }

  public void endRestore() {
    expected.clear();
  }

  /**
   * Stores the origins of restored topics. Call it just before the topics are published, while no
   * other topic can change.
   */
  public CompletableFuture<Result<Boolean>> addRestored(List<TopicOrigin> origins) {
    return update(this::exists, () -> origins);
  }

  /**
   * Adds a source to a topic's origin. Call it before records of the source are copied to the
   * topic.
   */
  public CompletableFuture<Result<Boolean>> addSource(UUID id, String name, TopicOrigin source) {
    TopicOrigin now = of(id, name);
    return now.withRecordsOf(source).equals(now)
        ? CompletableFuture.completedFuture(Result.done(true))
        // Keep the origin of a restored topic that does not exist, because the topic may be about
        // to be published.
        : update(
            old -> exists(old) || TopicIds.isRestored(old.id()),
            () -> List.of(of(id, name).withRecordsOf(source)));
  }

  /**
   * Adds the missing source to each copy that release 0.5.0 restored, because that release stored
   * no origins. The source is the topic from whose ID the copy's ID is derived. Call it before the
   * first request. Blocks.
   */
  public void linkEarlierCopies(Topics topics) {
    for (Topic copy : topics.topics()) {
      Topic original = topics.topic(TopicIds.original(copy.id())).orElse(copy);
      if (!of(copy.id(), copy.name()).names().contains(original.name())
          && addSource(copy.id(), copy.name(), of(original.id(), original.name())).join()
              instanceof Result.Refused<?>(var why)) {
        System.getLogger(TopicOrigins.class.getName())
            .log(
                System.Logger.Level.WARNING,
                "The denies of topic {0} do not apply to its copy {1} until the next start: {2}",
                original.name(),
                copy.name(),
                why.message());
      }
    }
  }

  private CompletableFuture<Result<Boolean>> update(
      Predicate<TopicOrigin> keep, Supplier<List<TopicOrigin>> changed) {
    return stored
        .update(old -> {
          Map<UUID, TopicOrigin> next = new LinkedHashMap<>();
          Stream.concat(old.all.stream().filter(keep), changed.get().stream())
              .forEach(origin -> next.put(origin.id(), origin));
          next.values()
              .removeIf(origin -> origin.equals(TopicOrigin.implied(origin.id(), origin.name())));
          return Result.done(Index.of(List.copyOf(next.values())));
        })
        .thenApply(result -> {
          onChange.run();
          return result.map(_ -> true);
        });
  }

  /** The dead-letter topics and restored copies that have records of another topic. */
  Stream<String> withRecordsOf(String source) {
    return stored.get().all.stream()
        .filter(origin -> !origin.name().equals(source) && origin.names().contains(source))
        .filter(this::exists)
        .map(TopicOrigin::name);
  }

  private boolean exists(TopicOrigin origin) {
    return ids.apply(origin.name()).equals(Optional.of(origin.id()));
  }

  /**
   * Whether an origin may affect the decisions on this name. It is false for most names, which then
   * need no further lookup.
   */
  boolean mayAffect(String name) {
    return !expected.isEmpty()
        || !stored.get().named(name).isEmpty()
        || name.contains(TopicOrigin.REPLACED);
  }

  /** The origins that must all allow an operation on this name. Never empty. */
  List<TopicOrigin> deciding(Operation operation, String name) {
    Optional<UUID> id = ids.apply(name);
    List<TopicOrigin> all = new ArrayList<>(List.of(of(id.orElse(new UUID(0, 0)), name)));
    if (operation == READ) {
      expected.stream().filter(origin -> origin.name().equals(name)).forEach(all::add);
      if (id.isEmpty()) {
        // A fetch can still hold the partitions of a topic that has just been deleted.
        all.addAll(stored.get().named(name));
      }
    }
    return all;
  }
}
