package io.minikafka.cli.consume;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.codec.Bytes;
import io.minikafka.text.DisplayFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordFormatTest {
  private static RecordFormat template(String text) {
    return RecordFormat.of(text, new ShownFormats(DisplayFormat.TEXT, DisplayFormat.TEXT));
  }

  @Test
  void fieldsArePrintedInTheirFormatOrSayWhyNot() throws IOException {
    byte[] json = "[\"M\\u00fcller\"]".getBytes(UTF_8);
    byte[] number = HexFormat.of().parseHex("00000111");

    assertEquals("[\"M\\u00fcller\"]", print(DisplayFormat.TEXT, json));
    assertEquals("[\"Müller\"]", print(DisplayFormat.JSON, json));
    assertEquals("00000111", print(DisplayFormat.HEX, number));
    assertEquals("273", print(DisplayFormat.INT32, number));
    assertEquals(
        "0x00000111 (it has 4 bytes, but a 64-bit integer has 8)",
        print(DisplayFormat.INT64, number));
    assertEquals("00000000-0000-0000-0000-000000000000", print(DisplayFormat.UUID, new byte[16]));
  }

  private static String print(DisplayFormat format, byte[] value) throws IOException {
    var record =
        new PrintedRecord("t", 0, 0, 0, Optional.empty(), Optional.of(Bytes.of(value)), List.of());
    var out = new ByteArrayOutputStream();
    RecordFormat.of("%v", new ShownFormats(DisplayFormat.TEXT, format)).write(record, out);
    return out.toString(UTF_8);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          61220a   | "value":"a\\"\\n"
          c3a9     | "value":"é"
          efbfbd   | "value":"\uFFFD"
          f09f9880 | "value":"\\uD83D\\uDE00"
          61c3     | "valueBase64":"YcM="
          c080     | "valueBase64":"wIA="
          eda080   | "valueBase64":"7aCA"
          efbfbdff | "valueBase64":"77+9/w=="
          """)
  void jsonHasUtf8AsTextAndOtherBytesAsBase64(String hex, String field) throws IOException {
    var value = Optional.of(Bytes.of(HexFormat.of().parseHex(hex)));
    var out = new ByteArrayOutputStream();
    RecordFormat.json(new ShownFormats(DisplayFormat.TEXT, DisplayFormat.TEXT))
        .write(new PrintedRecord("t", 1, 2, 3, Optional.empty(), value, List.of()), out);
    assertEquals(
        """
        {"topic":"t","partition":1,"offset":2,"timestamp":"1970-01-01T00:00:00.003Z","key":null,%s,"headers":[]}
        """
            .formatted(field),
        out.toString(UTF_8));
  }

  @Test
  void anUnknownPlaceholderIsReportedWithItsIndex() {
    IllegalArgumentException e =
        assertThrows(IllegalArgumentException.class, () -> template("%o %x"));
    assertEquals(
        "'%x' at index 4 of the format is unknown",
        String.valueOf(e.getMessage()).split(";", 2)[0]);
  }

  @Test
  void aTrailingPercentOrBackslashIsRefused() {
    assertThrows(IllegalArgumentException.class, () -> template("%v%"));
    assertThrows(IllegalArgumentException.class, () -> template("%v\\"));
  }

  @Test
  void anUnknownEscapeIsRefused() {
    assertThrows(IllegalArgumentException.class, () -> template("\\q"));
  }

  @Test
  void aTerminalGetsTheControlsOfTheTemplateButNotOfARecord() throws IOException {
    var key = Bytes.of("\u001b]0;x\u0007\b\u007f\u009b\r".getBytes(UTF_8));
    var value = Bytes.of("£ Ü 日本\t\\\r\nb\n".getBytes(UTF_8));
    var record = new PrintedRecord("t", 0, 0, 0, Optional.of(key), Optional.of(value), List.of());
    var out = new ByteArrayOutputStream();
    template("\u001b[1m%k\\0%v").forTerminal().write(record, out);
    assertEquals(
        "\u001b[1m\\u001b]0;x\\u0007\\u0008\\u007f\\u009b\\r\0£ Ü 日本\t\\\nb\n",
        out.toString(UTF_8));
  }
}
