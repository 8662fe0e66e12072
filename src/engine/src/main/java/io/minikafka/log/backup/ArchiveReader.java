package io.minikafka.log.backup;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.minikafka.codec.Codecs;
import io.minikafka.codec.MalformedException;
import io.minikafka.directory.Backup;
import io.minikafka.log.file.LogFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/** Decodes an archive. Listeners get a frame only after its checksum has been verified. */
public final class ArchiveReader {
  private final List<Listener> listeners;
  private final CRC32C checksum = new CRC32C();
  private final byte[] payload = new byte[ArchiveFormat.MAX_PAYLOAD_BYTES];
  private long position;
  private boolean hasManifest;
  private boolean hasFile;
  private boolean ended;

  /** Receives the content of an archive in order. */
  public interface Listener {
    default void onManifest(Backup.Manifest manifest) throws IOException {}

    default void onFile(String path) throws IOException {}

    /** The next bytes of the current file, valid during the call. */
    default void onData(ByteBuffer data) throws IOException {}

    default void onProblem(Backup.Problem problem) {}

    /** Something that the operator of a restore should know, and that is not a loss. */
    default void onWarning(String message) {}
  }

  public ArchiveReader(Listener... listeners) {
    this.listeners = List.of(listeners);
  }

  /** Reads the next part of the archive, which must end at a frame boundary. */
  public void read(InputStream in) throws IOException {
    if (position == 0 && readInt(in) != ArchiveFormat.MAGIC) {
      throw new IOException("the file is not a minikafka backup archive");
    }
    for (int type = in.read(); type >= 0; type = in.read()) {
      position++;
      if (ended) {
        throw corrupt("data follows its end");
      }
      try {
        dispatch(type, readPayload(type, in));
      } catch (MalformedException e) {
        throw corrupt(String.valueOf(e.getMessage()));
      }
    }
  }

  /** Fails unless the whole archive has been read. */
  public void finish() throws IOException {
    if (!ended) {
      throw truncated();
    }
  }

  private ByteBuffer readPayload(int type, InputStream in) throws IOException {
    ByteBuffer lengthField = readFully(in, new byte[Integer.BYTES], Integer.BYTES);
    int length = lengthField.getInt(0);
    if (length < 0 || length > payload.length) {
      throw corrupt("invalid frame length");
    }
    ByteBuffer body = readFully(in, payload, length);
    checksum.update(type);
    checksum.update(lengthField);
    checksum.update(payload, 0, length);
    if (readInt(in) != (int) checksum.getValue()) {
      throw corrupt("checksum mismatch");
    }
    return body;
  }

  private void dispatch(int type, ByteBuffer body) throws IOException {
    if (hasManifest == (type == ArchiveFormat.MANIFEST)
        || (type == ArchiveFormat.DATA && !hasFile)) {
      throw corrupt("frames are out of order");
    }
    hasManifest = true;
    hasFile |= type == ArchiveFormat.FILE;
    ended = type == ArchiveFormat.END;
    for (Listener listener : listeners) {
      ByteBuffer own = body.duplicate().order(LITTLE_ENDIAN);
      switch (type) {
        case ArchiveFormat.MANIFEST ->
            listener.onManifest(ArchiveFormat.MANIFEST_PAYLOAD.readAll(own));
        case ArchiveFormat.FILE -> listener.onFile(path(own));
        case ArchiveFormat.DATA -> listener.onData(own);
        case ArchiveFormat.PROBLEM ->
            listener.onProblem(ArchiveFormat.PROBLEM_PAYLOAD.readAll(own));
        case ArchiveFormat.END -> {}
        default ->
            throw new IOException(
                "the archive has unknown frame type %d; use a newer minikafka".formatted(type));
      }
    }
  }

  private String path(ByteBuffer body) throws IOException {
    String path = LogFiles.withAsciiDigits(Codecs.STR.readAll(body));
    if (!ArchiveFormat.isValidPath(path)) {
      throw corrupt("invalid path '%.200s'".formatted(path));
    }
    return path;
  }

  private int readInt(InputStream in) throws IOException {
    return readFully(in, new byte[Integer.BYTES], Integer.BYTES).getInt();
  }

  private ByteBuffer readFully(InputStream in, byte[] target, int length) throws IOException {
    int read = in.readNBytes(target, 0, length);
    position += read;
    if (read < length) {
      throw truncated();
    }
    return ByteBuffer.wrap(target, 0, length).order(LITTLE_ENDIAN);
  }

  private IOException truncated() {
    return new IOException("the archive is truncated after %d bytes".formatted(position));
  }

  private IOException corrupt(String why) {
    return new IOException("the archive is corrupt before byte %d: %s".formatted(position, why));
  }
}
