package io.minikafka.log.recoverypoint.store;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.MalformedException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.function.Function;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;

/**
 * The framing of heads and recovery points: a gzip stream of the magic and the fields.
 *
 * @param magic three letters and the version
 */
public record ObjectFormat(String magic) {
  /** Writes the fields of an object. */
  public interface Fields {
    void writeTo(Output out) throws IOException;
  }

  /** Compresses each value at once, so that a long list is never whole on the heap. */
  public record Output(OutputStream stream) {
    public <T> void write(Codec<T> codec, T value) throws IOException {
      BufferSink sink = new BufferSink(256);
      codec.write(value, sink);
      ByteBuffer bytes = sink.toBuffer();
      stream.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
    }
  }

  public byte[] encode(Fields fields) throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(compressed)) {
      out.write(magic.getBytes(US_ASCII));
      fields.writeTo(new Output(out));
    }
    return compressed.toByteArray();
  }

  public boolean matches(byte[] object) {
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(object))) {
      return new String(in.readNBytes(magic.length()), US_ASCII).equals(magic);
    } catch (IOException corrupt) {
      return false;
    }
  }

  /**
   * @param location for error messages
   */
  public <T> T decode(String location, byte[] object, Function<ByteBuffer, T> fields)
      throws IOException {
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(object))) {
      String found = new String(in.readNBytes(magic.length()), US_ASCII);
      // Read first, so that corruption is not mistaken for a newer version.
      ByteBuffer body = ByteBuffer.wrap(in.readAllBytes()).order(LITTLE_ENDIAN);
      if (!found.equals(magic)) {
        throw new IOException(location + " has an unknown format; use a newer minikafka");
      }
      return fields.apply(body);
    } catch (ZipException | EOFException | MalformedException e) {
      throw new IOException("%s is corrupt: %s".formatted(location, e.getMessage()), e);
    }
  }
}
