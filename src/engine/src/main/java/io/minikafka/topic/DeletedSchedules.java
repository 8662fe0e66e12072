package io.minikafka.topic;

import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.MalformedException;
import io.minikafka.directory.MetaStore;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteOrder;
import java.util.List;
import java.util.stream.Stream;

/**
 * The names whose last topic was a schedule. They are not auto-created, because an ordinary topic
 * would acknowledge the jobs of a running producer and never deliver them.
 *
 * <p>The metadata value is a {@code list(str name)}, newest first, which release 0.11.0 ignores. A
 * failure to read or write it stops neither a start nor a deletion.
 *
 * <p>Any thread may call {@link #contains}. The other methods block, and run in the {@link
 * ChangeQueue}.
 */
final class DeletedSchedules {
  static final String NAME = "deleted-schedules";

  /** With the longest names, they take 50 KB of the heap and of a full disk's reserve. */
  static final int MAX_NAMES = 200;

  private static final System.Logger LOG = System.getLogger(DeletedSchedules.class.getName());
  private static final Codec<List<String>> FORMAT = Codecs.list(Codecs.STR);

  private final MetaStore meta;
  private volatile List<String> names = List.of();

  DeletedSchedules(MetaStore meta) {
    this.meta = meta;
  }

  void load() {
    try {
      names =
          meta.read(NAME)
              .map(stored -> FORMAT.readAll(stored.value().slice().order(ByteOrder.LITTLE_ENDIAN)))
              .orElse(List.of());
    } catch (IOException | MalformedException e) {
      warn("read", e);
    }
  }

  boolean contains(String name) {
    return names.contains(name);
  }

  /** Runs before the deletion is stored or visible, so that no client finds the name free. */
  void beforeDeletion(TopicEntry topic) {
    boolean isSchedule = topic.own().isSchedule();
    if (!isSchedule && !contains(topic.name())) {
      return;
    }
    Stream<String> others = names.stream().filter(name -> !name.equals(topic.name()));
    names =
        (isSchedule ? Stream.concat(Stream.of(topic.name()), others) : others)
            .limit(MAX_NAMES)
            .toList();
    try {
      long version = meta.read(NAME).map(MetaStore.Versioned::version).orElse(0L);
      meta.replaceFromReserve(NAME, BufferSink.encode(FORMAT, names), version);
    } catch (IOException e) {
      warn("write", e);
    }
  }

  private void warn(String action, Exception cause) {
    LOG.log(
        Level.WARNING,
        "Cannot {0} {1}, so a producer may auto-create a deleted schedule as an ordinary topic: {2}",
        action,
        meta.place(NAME),
        cause.getMessage());
  }
}
