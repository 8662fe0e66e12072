package io.minikafka.partition;

import io.minikafka.PartitionId;
import io.minikafka.codec.Blob;
import io.minikafka.directory.FormatVersion;
import io.minikafka.directory.MetaStore;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.FileSlice;
import io.minikafka.disk.LocalDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Opens {@link FakeStore}s that complete each flush at once, and keeps metadata in memory. Log end
 * offsets and metadata outlive a broker, so a test can restart one on the same object. Any thread.
 */
public final class FakeStores implements PartitionStores {
  public final FakeMeta meta = new FakeMeta();

  public final Map<PartitionId, FakeStore> open = new ConcurrentHashMap<>();

  /** The log end offset of every partition that has received a batch. */
  public final Map<PartitionId, Long> written = new ConcurrentHashMap<>();

  /** The last topic id that was assigned. */
  public final AtomicLong lastId = new AtomicLong();

  /** File slices that readers have not released. */
  public final AtomicInteger leases = new AtomicInteger();

  public final List<UUID> deleted = Collections.synchronizedList(new ArrayList<>());
  public final List<Set<UUID>> known = new ArrayList<>();

  public volatile Optional<PartitionId> failOpenOf = Optional.empty();
  public volatile boolean failDelete;

  /** Whether every write fails because the disk is full. */
  public volatile boolean full;

  /** Thrown by {@link #limitError}. */
  public volatile Optional<RuntimeException> bug = Optional.empty();

  public volatile long limit = Long.MAX_VALUE;

  private final @Nullable Path directory;

  public FakeStores() {
    this(null);
  }

  /** With a directory, records are kept in files and reads return file slices. */
  public FakeStores(@Nullable Path directory) {
    this.directory = directory;
  }

  public FakeStore store(PartitionId id) {
    return Objects.requireNonNull(open.get(id));
  }

  @Override
  public MetaStore meta() {
    return meta;
  }

  @Override
  public PartitionStore open(PartitionId id, StoreSettings settings) throws IOException {
    if (failOpenOf.equals(Optional.of(id))) {
      throw new IOException("no luck with " + id);
    }
    FakeStore store = new OpenStore(id, written.getOrDefault(id, 0L));
    if (open.putIfAbsent(id, store) != null) {
      throw new AssertionError(id + " is open already");
    }
    return store;
  }

  @Override
  public Optional<String> limitError(long partitions) {
    if (bug.isPresent()) {
      throw bug.get();
    }
    return partitions <= limit
        ? Optional.empty()
        : Optional.of("%d partitions are more than the limit %d".formatted(partitions, limit));
  }

  @Override
  public void deleteTopic(UUID topicId) throws IOException {
    if (open.keySet().stream().anyMatch(id -> id.topicId().equals(topicId))) {
      throw new AssertionError(topicId + " has open stores");
    }
    if (failDelete) {
      throw new IOException("no luck with deleting");
    }
    written.keySet().removeIf(id -> id.topicId().equals(topicId));
    deleted.add(topicId);
  }

  @Override
  public Set<UUID> topicsFound() {
    return written.keySet().stream()
        .map(PartitionId::topicId)
        .collect(java.util.stream.Collectors.toSet());
  }

  @Override
  public void setAsideUnknown(Set<UUID> known) {
    this.known.add(Set.copyOf(known));
  }

  @Override
  public void close() {
    if (!open.isEmpty()) {
      throw new AssertionError("still open: " + open.keySet());
    }
  }

  public final class FakeMeta implements MetaStore {
    private volatile int format = FormatVersion.BASELINE;
    private final Map<String, Versioned> values = new HashMap<>();

    public int replacements;

    /** How the next replacement fails. */
    public Optional<Fault> fault = Optional.empty();

    public boolean failReads;

    public enum Fault {
      /** Fails before anything changed. */
      BEFORE,
      /** Fails although the new value is in place. */
      AFTER,
      /** Another writer replaced the value first. */
      LOST_RACE
    }

    @Override
    public synchronized Optional<Versioned> read(String name) throws IOException {
      if (failReads) {
        throw new IOException("no luck with reading " + name);
      }
      return Optional.ofNullable(values.get(name));
    }

    @Override
    public synchronized boolean replace(String name, ByteBuffer value, long expectedVersion)
        throws IOException {
      if (full) {
        throw new DiskFullException("no room");
      }
      Optional<Fault> now = fault;
      fault = Optional.empty();
      if (now.equals(Optional.of(Fault.BEFORE))) {
        throw new IOException("no luck");
      }
      long version = Optional.ofNullable(values.get(name)).map(Versioned::version).orElse(0L);
      if (version != expectedVersion || now.equals(Optional.of(Fault.LOST_RACE))) {
        return false;
      }
      ByteBuffer copy = ByteBuffer.allocate(value.remaining()).put(value.duplicate()).flip();
      put(name, copy, version + 1);
      replacements++;
      if (now.equals(Optional.of(Fault.AFTER))) {
        throw new IOException("no luck with the directory");
      }
      return true;
    }

    @Override
    public int formatVersion() {
      return format;
    }

    @Override
    public void raiseToLatestFormat() {
      format = FormatVersion.LATEST;
    }

    public synchronized void put(String name, ByteBuffer value, long version) {
      values.put(name, new Versioned(value.asReadOnlyBuffer(), version));
    }

    public synchronized void lose(String name) {
      values.remove(name);
    }

    @Override
    public String place(String name) {
      return "/data/" + name;
    }
  }

  private final class OpenStore extends FakeStore {
    private final PartitionId id;

    /** Created by the first write. Guarded by this. */
    private @Nullable DiskFile file;

    OpenStore(PartitionId id, long end) {
      super(new Snapshot(1, 0, end, end, Long.MIN_VALUE, "", true));
      this.id = id;
      forceOnFlush = true;
    }

    @Override
    void writeBytes(StampedBatch batch, ByteBuffer bytes, long position) throws IOException {
      if (full) {
        throw new StorageExhaustedException("the disk is full", new DiskFullException("no room"));
      }
      written.put(id, batch.nextOffset());
      if (directory == null) {
        super.writeBytes(batch, bytes, position);
        return;
      }
      if (file == null) {
        file =
            new LocalDisk()
                .open(directory.resolve(id.toString().replace('/', '-')), Disk.Mode.CREATE);
      }
      file.write(bytes, position);
    }

    @Override
    Blob readBytes(long position, int length) throws IOException {
      if (file == null) {
        return super.readBytes(position, length);
      }
      leases.incrementAndGet();
      return new FileSlice(file, position, length, leases::decrementAndGet);
    }

    @Override
    public void trimTo(long offset) {
      if (offset > snapshot().durable()) {
        throw new IllegalArgumentException("only %d is durable".formatted(snapshot().durable()));
      }
      super.trimTo(offset);
    }

    @Override
    public void close() throws IOException {
      open.remove(id, this);
      super.close();
      synchronized (this) {
        if (file != null) {
          file.close();
        }
      }
    }
  }
}
