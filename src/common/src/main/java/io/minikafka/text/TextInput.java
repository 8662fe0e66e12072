package io.minikafka.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/** Reads text files as editors, spreadsheets and Windows shells save them. */
public final class TextInput {
  private static final int MAX_BYTES = 32 << 20;
  private static final int BUFFER_BYTES = 64 << 10;

  /** No byte-order mark starts with a lower byte. */
  private static final int MIN_MARK_BYTE = 0xEF;

  private TextInput() {}

  /** Opens a file. Unlike {@link Files#newInputStream}, the error for a directory names it. */
  public static InputStream open(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a directory");
    }
    return Files.newInputStream(file);
  }

  /** Reads a whole file; see {@link #read(String, InputStream)}. */
  public static String read(Path file) throws IOException {
    try (InputStream in = open(file)) {
      return read(file.toString(), in);
    }
  }

  /**
   * Reads up to 32 MiB of UTF-8, or of UTF-16 with a byte-order mark.
   *
   * @param name names the input in errors
   * @return the text without byte-order marks, with {@code \n} for every line ending
   */
  public static String read(String name, InputStream in) throws IOException {
    byte[] bytes;
    try {
      bytes = asUtf8(in).readNBytes(MAX_BYTES + 1);
    } catch (IOException e) {
      throw new IOException(name + ": " + e.getMessage(), e);
    }
    if (bytes.length > MAX_BYTES) {
      throw new IOException("%s is larger than %d bytes".formatted(name, MAX_BYTES));
    }
    String text = new String(bytes, UTF_8);
    if (text.indexOf('\0') >= 0) {
      throw new IOException(name + " is not a text file; save it as UTF-8 text or CSV");
    }
    try (var strict = new InputStreamReader(new ByteArrayInputStream(bytes), UTF_8.newDecoder())) {
      strict.transferTo(Writer.nullWriter());
    } catch (CharacterCodingException e) {
      long line = text.substring(0, text.indexOf('\uFFFD') + 1).lines().count();
      throw new IOException(
          "%s: line %d is not valid UTF-8; save the file as UTF-8".formatted(name, line), e);
    }
    // Concatenated files have a byte-order mark at the start of each part.
    return text.replace("\r\n", "\n").replace('\r', '\n').replace("\n\uFEFF", "\n");
  }

  /**
   * Drops a leading byte-order mark and converts UTF-16 that starts with one to UTF-8. Any other
   * stream passes through byte for byte. Blocks until the first byte arrives.
   */
  public static InputStream asUtf8(InputStream source) throws IOException {
    InputStream in = new BufferedInputStream(source, BUFFER_BYTES);
    in.mark(1);
    int first = in.read();
    if (first < 0) {
      // A terminal reports its end only once: another read would block.
      return InputStream.nullInputStream();
    }
    in.reset();
    if (first < MIN_MARK_BYTE) {
      // BOMInputStream waits for three bytes, which would hold back a short line from a pipe.
      return in;
    }
    BOMInputStream text =
        BOMInputStream.builder()
            .setInputStream(in)
            .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
            .get();
    return !text.hasBOM() || text.hasBOM(ByteOrderMark.UTF_8)
        ? text
        : new Utf16Transcoder(
            new InputStreamReader(text, Charset.forName(text.getBOMCharsetName()).newDecoder()));
  }

  /** Returns what has arrived. Commons IO's ReaderInputStream would wait for a full buffer. */
  private static final class Utf16Transcoder extends InputStream {
    private final Reader reader;
    private final char[] chars = new char[8192];
    private ByteArrayInputStream pending = new ByteArrayInputStream(new byte[0]);

    Utf16Transcoder(Reader reader) {
      this.reader = reader;
    }

    @Override
    public int read() throws IOException {
      return pending().read();
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      return pending().read(into, offset, length);
    }

    private InputStream pending() throws IOException {
      if (pending.available() == 0) {
        try {
          // The decoder never splits a surrogate pair between two bulk reads.
          int count = Math.max(0, reader.read(chars));
          pending = new ByteArrayInputStream(new String(chars, 0, count).getBytes(UTF_8));
        } catch (CharacterCodingException e) {
          throw new IOException("input has a UTF-16 byte-order mark but is not valid UTF-16", e);
        }
      }
      return pending;
    }
  }
}
