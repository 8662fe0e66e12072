package io.minikafka.log.recoverypoint.store;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import io.minikafka.directory.Backup;
import io.minikafka.log.backup.ArchiveFormat;
import io.minikafka.log.file.LogFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The local files of a data directory at one instant. Each file is a list of extents in packs,
 * which successive points share. A point depends on no other point.
 *
 * <pre>
 * manifest and list(problem) as in an archive, then to the end:
 * file:   str path, list(extent)
 * extent: id pack, u32 size of the pack, u32 position, u32 length, i64 checksum
 * </pre>
 *
 * <p>{@link ExtentChecksum} defines an extent's checksum.
 *
 * @param manifest its time is that of the first snapshot with this content
 * @param files sorted by path
 */
public record RecoveryPoint(
    Backup.Manifest manifest, List<Backup.Problem> problems, List<File> files) {
  private static final ObjectFormat FORMAT = new ObjectFormat("MKR1");
  private static final Codec<List<Backup.Problem>> PROBLEMS =
      Codecs.list(ArchiveFormat.PROBLEM_PAYLOAD);
  private static final Codec<Extent> EXTENT =
      Messages.of(
          (id, size, position, length, checksum) ->
              new Extent(new Pack(id, size), position, length, checksum),
          field("pack", Codecs.ID, (Extent extent) -> extent.pack.id()),
          field("packBytes", Codecs.U32, (Extent extent) -> extent.pack.bytes()),
          field("position", Codecs.U32, Extent::position),
          field("length", Codecs.U32, Extent::length),
          field("checksum", Codecs.I64, Extent::checksum));
  private static final Codec<File> FILE =
      Messages.of(
          File::new,
          field("path", Codecs.STR, File::path),
          field("extents", Codecs.list(EXTENT), File::extents));

  public record File(String path, List<Extent> extents) {
    public long bytes() {
      return extents.stream().mapToLong(Extent::length).sum();
    }
  }

  /** Consecutive bytes of one file; see {@link ExtentChecksum}. */
  public record Extent(Pack pack, int position, int length, long checksum) {}

  byte[] encode() throws IOException {
    return FORMAT.encode(out -> {
      out.write(ArchiveFormat.MANIFEST_PAYLOAD, manifest);
      out.write(PROBLEMS, problems);
      for (File file : files) {
        out.write(FILE, file);
      }
    });
  }

  static RecoveryPoint decode(String location, byte[] object) throws IOException {
    return FORMAT.decode(location, object, RecoveryPoint::read);
  }

  private static RecoveryPoint read(ByteBuffer in) {
    Backup.Manifest manifest = ArchiveFormat.MANIFEST_PAYLOAD.read(in);
    List<Backup.Problem> problems = PROBLEMS.read(in);
    List<File> files = new ArrayList<>();
    Map<Pack, Pack> packs = new HashMap<>();
    while (in.hasRemaining()) {
      File file = FILE.read(in);
      // Thousands of small files can share a pack.
      List<Extent> extents = new ArrayList<>();
      for (Extent one : file.extents) {
        extents.add(
            new Extent(
                packs.computeIfAbsent(one.pack, first -> first),
                one.position,
                one.length,
                one.checksum));
      }
      files.add(new File(LogFiles.withAsciiDigits(file.path), List.copyOf(extents)));
    }
    // Other digits sort after the letters.
    files.sort(Comparator.comparing(File::path));
    return new RecoveryPoint(manifest, problems, files);
  }

  public boolean hasContentOf(RecoveryPoint other) {
    return files.equals(other.files) && problems.equals(other.problems);
  }

  public List<UUID> packIds() {
    return files.stream()
        .flatMap(file -> file.extents.stream())
        .map(extent -> extent.pack.id())
        .distinct()
        .toList();
  }
}
