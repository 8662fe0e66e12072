package io.minikafka.text;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.util.HexFormat;
import org.apache.commons.io.input.BrokenInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextInputTest {
  private static String read(byte[] bytes) throws IOException {
    return TextInput.read("f", new ByteArrayInputStream(bytes));
  }

  @Test
  void normalizesLineEndings() throws IOException {
    assertEquals("café\n€\nb\uFFFD\n", read("café\r\n€\rb\uFFFD\n".getBytes(UTF_8)));
  }

  @ParameterizedTest
  @CsvSource({
    "windows-1252, f: line 2 is not valid UTF-8; save the file as UTF-8",
    "UTF-16LE, f is not a text file; save it as UTF-8 text or CSV",
    "UTF-16BE, f is not a text file; save it as UTF-8 text or CSV"
  })
  void doesNotGuessAnEncoding(Charset charset, String error) {
    byte[] bytes = "a\r\ncafé\r\n".getBytes(charset);
    assertEquals(error, assertThrows(IOException.class, () -> read(bytes)).getMessage());
  }

  @ParameterizedTest
  @CsvSource({"0a, 0a", "610a, 610a", "efbbbf0a, 0a", "efbc8c0a, efbc8c0a", "fffe0a00, 0a"})
  void shortLineFromAnOpenPipeIsNotHeldBack(String sent, String received) throws IOException {
    var pipe =
        new SequenceInputStream(
            new ByteArrayInputStream(HexFormat.of().parseHex(sent)),
            new BrokenInputStream(new IOException("this read would block")));
    byte[] line = new byte[100];
    int length = TextInput.asUtf8(pipe).read(line);
    assertEquals(received, HexFormat.of().formatHex(line, 0, length));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void dropsByteOrderMarks(Charset charset) throws IOException {
    assertEquals("é\nb", read("\uFEFFé\n\uFEFFb".getBytes(charset)));
  }

  @Test
  void keepsSurrogatePairsAcrossBufferBoundaries() throws IOException {
    String text = "a😀".repeat(30_000);
    assertEquals(text, read(text.getBytes(UTF_16)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "ff", "efbb", "efbb00", "6100ff0d0a"})
  void streamWithoutByteOrderMarkIsUnchanged(String hex) throws IOException {
    byte[] bytes = HexFormat.of().parseHex(hex);
    assertArrayEquals(bytes, TextInput.asUtf8(new ByteArrayInputStream(bytes)).readAllBytes());
  }

  @Test
  void rejectsBinaryFilesAndTruncatedUtf16() {
    assertEquals(
        "f is not a text file; save it as UTF-8 text or CSV",
        assertThrows(IOException.class, () -> read(new byte[] {'P', 'K', 3, 0})).getMessage());
    assertEquals(
        "f: input has a UTF-16 byte-order mark but is not valid UTF-16",
        assertThrows(IOException.class, () -> read(new byte[] {-1, -2, 'a'})).getMessage());
  }
}
