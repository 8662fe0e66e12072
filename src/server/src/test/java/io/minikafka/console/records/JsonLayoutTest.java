package io.minikafka.console.records;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class JsonLayoutTest {
  private static String format(String text, boolean truncated) {
    return JsonLayout.format(text, truncated)
        .map(spans -> spans.stream().map(JsonLayout.Span::text).collect(Collectors.joining()))
        .orElse("not JSON");
  }

  @Test
  void onlyWhiteSpaceChanges() {
    assertEquals(
        """
        {
          "n": 12345678901234567890.10,
          "n": [
            1E+400,
            "\\u00e9 \\" {,:}",
            {}
          ]
        }\
        """,
        format(
            "{ \"n\":12345678901234567890.10,\"n\":[1E+400,\"\\u00e9 \\\" {,:}\",{}]}\n", false));
  }

  @Test
  void jsonMayBeTruncatedAnywhere() {
    String json = "{\"a\":[true,-1.5e3,\"x\\u00e9\\n\"],\"b\":null}";
    for (int length = 1; length < json.length(); length++) {
      String prefix = json.substring(0, length);
      assertEquals(prefix, format(prefix, true).replaceAll("\\s", ""));
      assertEquals("not JSON", format(prefix, false));
    }
  }

  @Test
  void otherTextIsLeftAlone() {
    for (String text : List.of("42", "[INFO] the broker started", "{} {}", "[".repeat(900))) {
      assertEquals("not JSON", format(text, true), text);
    }
  }
}
