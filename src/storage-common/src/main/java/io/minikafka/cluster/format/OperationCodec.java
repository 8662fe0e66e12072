package io.minikafka.cluster.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.cluster.format.Operation.CreateDirectory;
import io.minikafka.cluster.format.Operation.CreateFile;
import io.minikafka.cluster.format.Operation.Delete;
import io.minikafka.cluster.format.Operation.Link;
import io.minikafka.cluster.format.Operation.Rename;
import io.minikafka.cluster.format.Operation.SetArchive;
import io.minikafka.cluster.format.Operation.Truncate;
import io.minikafka.cluster.format.Operation.Write;
import io.minikafka.codec.MalformedException;
import java.nio.ByteBuffer;

/**
 * Encodes an {@link Operation} as a type byte and its fields, in little-endian buffers.
 *
 * <pre>
 * 1 create directory  path
 * 2 create file       i64 file, path
 * 3 link              i64 file, path
 * 4 rename            from path, to path
 * 5 delete            path
 * 6 write             i64 file, i64 position, u32 length, data
 * 7 truncate          i64 file, i64 length
 * 8 set archive       i64 file, i64 length, i64 ledger, i64 position in it, i64 size of the ledger
 * path                u16 length, UTF-8
 * </pre>
 */
final class OperationCodec {
  private static final byte CREATE_DIRECTORY = 1;
  private static final byte CREATE_FILE = 2;
  private static final byte LINK = 3;
  private static final byte RENAME = 4;
  private static final byte DELETE = 5;
  private static final byte WRITE = 6;
  private static final byte TRUNCATE = 7;
  private static final byte SET_ARCHIVE = 8;

  private OperationCodec() {}

  static void write(Operation operation, ByteBuffer out) {
    switch (operation) {
      case CreateDirectory(String path) -> putPath(out.put(CREATE_DIRECTORY), path);
      case CreateFile(long file, String path) -> putPath(out.put(CREATE_FILE).putLong(file), path);
      case Link(long file, String path) -> putPath(out.put(LINK).putLong(file), path);
      case Rename(String from, String to) -> {
        putPath(out.put(RENAME), from);
        putPath(out, to);
      }
      case Delete(String path) -> putPath(out.put(DELETE), path);
      case Write(long file, long position, ByteBuffer bytes) ->
          out.put(WRITE)
              .putLong(file)
              .putLong(position)
              .putInt(bytes.remaining())
              .put(bytes.duplicate());
      case Truncate(long file, long length) -> out.put(TRUNCATE).putLong(file).putLong(length);
      case SetArchive(long file, long length, Archive archive) ->
          out.put(SET_ARCHIVE)
              .putLong(file)
              .putLong(length)
              .putLong(archive.ledger())
              .putLong(archive.position())
              .putLong(archive.ledgerBytes());
    }
  }

  static Operation read(ByteBuffer in) {
    byte type = in.get();
    return switch (type) {
      case CREATE_DIRECTORY -> new CreateDirectory(path(in));
      case CREATE_FILE -> new CreateFile(number(in), path(in));
      case LINK -> new Link(number(in), path(in));
      case RENAME -> new Rename(path(in), path(in));
      case DELETE -> new Delete(path(in));
      case WRITE -> new Write(number(in), number(in), slice(in, in.getInt()));
      case TRUNCATE -> new Truncate(number(in), number(in));
      case SET_ARCHIVE ->
          new SetArchive(number(in), number(in), new Archive(number(in), number(in), number(in)));
      default ->
          throw new MalformedException(
              "unknown operation %d; a newer minikafka may have written it".formatted(type));
    };
  }

  private static void putPath(ByteBuffer out, String path) {
    byte[] bytes = path.getBytes(UTF_8);
    out.putShort((short) bytes.length).put(bytes);
  }

  private static String path(ByteBuffer in) {
    return UTF_8.decode(slice(in, in.getShort())).toString();
  }

  private static long number(ByteBuffer in) {
    long number = in.getLong();
    if (number < 0) {
      throw new MalformedException("negative number " + number);
    }
    return number;
  }

  private static ByteBuffer slice(ByteBuffer in, int length) {
    if (length < 0 || length > in.remaining()) {
      throw new MalformedException("a length of %d exceeds the entry".formatted(length));
    }
    ByteBuffer bytes = in.slice(in.position(), length);
    in.position(in.position() + length);
    return bytes;
  }
}
