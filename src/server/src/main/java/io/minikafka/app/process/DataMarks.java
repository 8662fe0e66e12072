package io.minikafka.app.process;

import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ClusterMode;
import io.minikafka.app.settings.SecuritySettings;
import io.minikafka.codec.MalformedException;
import io.minikafka.directory.MetaStore;
import io.minikafka.log.backup.DirectorySnapshot;
import io.minikafka.security.store.StoredValue;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Keeps a forgotten setting from removing the data's security or its bucket. The data has a mark
 * for each, and one rule applies to both:
 *
 * <table>
 *   <caption>What a start does</caption>
 *   <tr><th>The setting is<th>Without the mark<th>With the mark
 *   <tr><td>on<td>Serve, and set the mark<td>Serve
 *   <tr><td>explicitly off<td>Serve<td>Serve, and clear the mark
 *   <tr><td>not set<td>Serve<td>Refuse
 * </table>
 *
 * <p>A mark is a metadata value of one byte, which earlier releases ignore. Without that value, a
 * file that only the feature writes counts as the mark. That covers the data of earlier releases,
 * and is the reason why a cleared mark is stored as 0 instead of being deleted.
 */
public final class DataMarks {
  private static final System.Logger LOG = System.getLogger(DataMarks.class.getName());

  /**
   * @param evidence the metadata value that counts as the mark if that is absent
   * @param refusal completes a sentence whose subject is the data
   */
  private record Mark(String name, String evidence, String setting, boolean isOn, String refusal) {}

  /** Reads metadata without a {@link MetaStore}. */
  public interface Reader {
    /** A value, or at least its first byte; empty if there is no such value. */
    Optional<ByteBuffer> read(String name) throws IOException;
  }

  private final Mark security;
  private final List<Mark> marks;
  private final Predicate<String> isGiven;

  /**
   * @param isGiven whether the operator has given a setting a value, even its default
   */
  public DataMarks(BrokerSettings settings, Predicate<String> isGiven) {
    this.isGiven = isGiven;
    this.security =
        new Mark(
            "had-security",
            StoredValue.PREFIX + "acls",
            SecuritySettings.ENABLED,
            settings.security().enabled(),
            "has served with security, which is not set now: add its security settings, including -Dminikafka.security.enabled=true, or open it to every client with -Dminikafka.security.enabled=false");
    this.marks =
        List.of(
            security,
            new Mark(
                DirectorySnapshot.BUCKET_MARK,
                DirectorySnapshot.OWNER_KEYS,
                ClusterMode.BUCKET_URL,
                settings.bucket().url().isPresent(),
                "had a bucket, which is not set now: add --bucket URL, or stop backing it up with --bucket none"));
  }

  /**
   * Blocks.
   *
   * @throws StartRefused if the data has a mark whose setting is not set
   */
  public void check(MetaStore meta, Path directory) {
    try {
      Optional<String> refusal = refusal(name -> read(meta, name));
      if (refusal.isPresent()) {
        throw new StartRefused("the data in %s %s".formatted(directory, refusal.get()));
      }
    } catch (IOException e) {
      throw DataDirectory.refused(directory, e);
    }
  }

  /** Why the data must not be served, as the rest of a sentence that names it. */
  public Optional<String> refusal(Reader meta) throws IOException {
    List<String> refusals = new ArrayList<>();
    for (Mark mark : marks) {
      if (!mark.isOn && !isGiven.test(mark.setting) && isSet(mark, meta)) {
        refusals.add(mark.refusal);
      }
    }
    return refusals.isEmpty() ? Optional.empty() : Optional.of(String.join(". It also ", refusals));
  }

  /**
   * Call it as soon as a new deployment has its first file. Even if this start then fails, the next
   * one finds data and skips the checks of {@link NewDeployment}, so only the mark can keep it from
   * serving everyone. Blocks.
   */
  public void storeSecurity(MetaStore meta) {
    store(security, meta);
  }

  /**
   * Call it just before serving, so that a start that fails changes no older data's marks. Blocks.
   */
  public void store(MetaStore meta) {
    marks.forEach(mark -> store(mark, meta));
  }

  /** A mark that cannot be written, as on a full disk, is left to the next start. */
  private static void store(Mark mark, MetaStore meta) {
    try {
      Optional<MetaStore.Versioned> stored = meta.read(mark.name);
      boolean isCurrent =
          stored.isPresent()
              ? stored.get().value().equals(flag(mark.isOn))
              : !mark.isOn && read(meta, mark.evidence).isEmpty();
      if (!isCurrent) {
        long version = stored.map(MetaStore.Versioned::version).orElse(0L);
        var _ = meta.replaceFromReserve(mark.name, flag(mark.isOn), version);
      }
    } catch (IOException e) {
      LOG.log(Level.WARNING, "Cannot update {0}: {1}", meta.place(mark.name), e.getMessage());
    }
  }

  private static boolean isSet(Mark mark, Reader meta) throws IOException {
    Optional<ByteBuffer> stored = meta.read(mark.name);
    return stored.isPresent()
        ? !stored.get().equals(flag(false))
        : meta.read(mark.evidence).isPresent();
  }

  /** Corruption must not open the data, so a corrupt value counts as a mark. */
  private static Optional<ByteBuffer> read(MetaStore meta, String name) throws IOException {
    try {
      return meta.read(name).map(MetaStore.Versioned::value);
    } catch (IOException e) {
      if (e.getCause() instanceof MalformedException) {
        return Optional.of(flag(true));
      }
      throw e;
    }
  }

  private static ByteBuffer flag(boolean set) {
    return ByteBuffer.wrap(new byte[] {(byte) (set ? 1 : 0)});
  }
}
