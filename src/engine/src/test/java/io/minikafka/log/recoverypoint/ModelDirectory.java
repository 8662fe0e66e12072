package io.minikafka.log.recoverypoint;

import io.minikafka.PartitionId;
import io.minikafka.directory.Backup;
import io.minikafka.disk.Disk;
import io.minikafka.log.backup.IncrementalSnapshot;
import io.minikafka.log.backup.LogSummary;
import io.minikafka.log.file.Checkpoint;
import io.minikafka.log.file.LocalMeta;
import io.minikafka.log.file.Reserve;
import io.minikafka.log.remote.ObjectRange;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.partition.Retention;
import io.minikafka.result.Result;
import io.minikafka.sim.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** A data directory whose logs are byte arrays. Only its metadata is on a simulated disk. */
final class ModelDirectory {
  static final Path DATA = Path.of("/data");
  static final String REMOTE = path("remote");

  final SimDisk disk;
  final TreeMap<String, byte[]> files = new TreeMap<>();

  /** For a negative control. */
  boolean hidesSegments;

  ModelDirectory(SimDisk disk) throws IOException {
    this.disk = disk;
    disk.createDirectories(DATA.resolve("meta"));
    ByteBuffer checkpoint = new Checkpoint(1, 1, false, List.of()).encode();
    files.put("checkpoint", new byte[checkpoint.remaining()]);
    checkpoint.get(files.get("checkpoint"));
    setSegments(List.of());
  }

  static String path(String name) {
    return new UUID(1, 1) + "/0/" + name;
  }

  /** Takes over what a restore has written to the disk. */
  static ModelDirectory restored(SimDisk disk) throws IOException {
    ModelDirectory directory = new ModelDirectory(disk);
    for (String name : disk.list(DATA.resolve(path("")))) {
      directory.files.put(path(name), disk.bytes(DATA.resolve(path(name))));
    }
    return directory;
  }

  ModelDirectory copyTo(SimDisk target) throws IOException {
    ModelDirectory copy = new ModelDirectory(target);
    copy.files.putAll(files);
    Path keys = DATA.resolve("meta/bucket");
    if (disk.exists(keys)) {
      try (var out = target.open(keys, Disk.Mode.CREATE)) {
        out.write(ByteBuffer.wrap(disk.bytes(keys)), 0);
        out.force();
      }
      target.forceDirectory(keys.getParent());
    }
    return copy;
  }

  LocalMeta meta() {
    return new LocalMeta(
        disk,
        DATA.resolve("meta"),
        new Reserve(disk, DATA.resolve("reserve")),
        (_, _) -> {},
        _ -> {});
  }

  void append(String name, int bytes, Random random) {
    byte[] old = files.getOrDefault(path(name), new byte[0]);
    byte[] added = new byte[bytes];
    random.nextBytes(added);
    files.put(path(name), ByteBuffer.allocate(old.length + bytes).put(old).put(added).array());
  }

  List<UUID> segments() {
    return segments(files.get(REMOTE));
  }

  static List<UUID> segments(byte[] remote) {
    return Arrays.stream(new String(remote, StandardCharsets.UTF_8).split(" "))
        .filter(id -> !id.isEmpty())
        .map(UUID::fromString)
        .collect(Collectors.toCollection(ArrayList::new));
  }

  void setSegments(List<UUID> ids) {
    String text = ids.stream().map(UUID::toString).collect(Collectors.joining(" "));
    files.put(REMOTE, text.getBytes(StandardCharsets.UTF_8));
  }

  CompletableFuture<Result<IncrementalSnapshot>> snapshot(
      IncrementalSnapshot.Baseline baseline, long nowMs) {
    List<IncrementalSnapshot.File> list = new ArrayList<>();
    files.forEach((path, bytes) -> {
      ByteBuffer content = ByteBuffer.wrap(bytes);
      boolean unchanged = baseline.hasContent(path, content);
      list.add(
          new IncrementalSnapshot.File(
              path, bytes.length, null, null, unchanged ? null : content, null));
    });
    long bytes = files.values().stream().mapToLong(one -> one.length).sum();
    var manifest = new Backup.Manifest(1, nowMs, 1, 1, bytes);
    return CompletableFuture.completedFuture(
        Result.done(
            new IncrementalSnapshot(
                disk, DATA.resolve("links"), manifest, list, List.of(), List.of(summary()))));
  }

  private LogSummary summary() {
    List<RemoteSegment> remote =
        segments().stream()
            .filter(_ -> !hidesSegments)
            .map(id -> new RemoteSegment(id, 0, 1, 1, 1, new ObjectRange(id, 0, 1, 0), 0, 0, 0))
            .toList();
    return new LogSummary(
        new PartitionId(new UUID(1, 1), 0),
        "t",
        Retention.UNLIMITED,
        0,
        0,
        0,
        0,
        remote,
        new LogSummary.SinceOpen(0, 0, 0, Long.MIN_VALUE, false));
  }
}
