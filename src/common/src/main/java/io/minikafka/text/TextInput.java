package io.minikafka.text;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads text files as editors, spreadsheets and Windows shells save them. */
public final class TextInput {
  private static final int MAX_BYTES = 32 << 20;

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
   * Reads up to 32 MiB of UTF-8, UTF-16 or, if it is neither, Windows-1252.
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
    String text = decode(bytes);
    if (text.indexOf('\0') >= 0) {
      throw new IOException(name + " is not a text file; save it as UTF-8 text or CSV");
    }
    // Concatenated files have a byte-order mark at the start of each part.
    return text.replace("\r\n", "\n").replace('\r', '\n').replace("\n\uFEFF", "\n");
  }

  /**
   * Drops a leading byte-order mark and converts UTF-16 that starts with one to UTF-8. Any other
   * stream passes through byte for byte. Blocks until the first byte arrives.
   */
  public static InputStream asUtf8(InputStream source) throws IOException {
    InputStream in = new BufferedInputStream(source);
    in.mark(1);
    if (in.read() < 0) {
      // A terminal reports its end only once: another read would block.
      return InputStream.nullInputStream();
    }
    in.reset();
    if (startsWith(in, 0xFF, 0xFE) || startsWith(in, 0xFE, 0xFF)) {
      return new Utf16Transcoder(new InputStreamReader(in, UTF_16.newDecoder()));
    }
    if (startsWith(in, 0xEF, 0xBB, 0xBF)) {
      in.skipNBytes(3);
    }
    return in;
  }

  /** Stops at the first mismatch, so that a short line from a pipe is not held back. */
  private static boolean startsWith(InputStream in, int... prefix) throws IOException {
    in.mark(prefix.length);
    int matched = 0;
    while (matched < prefix.length && in.read() == prefix[matched]) {
      matched++;
    }
    in.reset();
    return matched == prefix.length;
  }

  private static String decode(byte[] bytes) {
    // Without a byte-order mark, UTF-16 shows in the zero half of its first ASCII character.
    if (bytes.length >= 2 && (bytes[0] == 0) != (bytes[1] == 0)) {
      return new String(bytes, bytes[0] == 0 ? UTF_16BE : UTF_16LE);
    }
    return new String(bytes, isUtf8(bytes) ? UTF_8 : Charset.forName("windows-1252"));
  }

  /** Decodes in pieces, because a buffer for the whole text takes twice the file's size. */
  private static boolean isUtf8(byte[] bytes) {
    CharsetDecoder decoder = UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer piece = CharBuffer.allocate(8192);
    CoderResult result;
    do {
      result = decoder.decode(in, piece.clear(), true);
    } while (result.isOverflow());
    return !result.isError();
  }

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
