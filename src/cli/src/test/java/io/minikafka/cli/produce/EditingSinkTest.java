package io.minikafka.cli.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.client.ProducerRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.TypeConversionException;

class EditingSinkTest {
  private static final String ORDER =
      "{\"id\": 9223372036854775807, \"s\": \"\\u00e9😀\", \"a.b\": NaN,\r\n \"items\": [{\"n\": 1.10 }, [true], {}] }";

  private static String edit(String value, String assignment) throws IOException {
    List<ProducerRecord> sent = new ArrayList<>();
    new EditingSink(
            List.of(new FieldAssignment.Converter().convert(assignment)),
            Optional.empty(),
            sent::add)
        .accept(LineRecords.of("t", null, value.getBytes(UTF_8)));
    return new String(sent.getFirst().value().orElseThrow(), UTF_8);
  }

  @Test
  void onlyTheCharactersOfTheFieldChange() throws IOException {
    for (String order : List.of(ORDER, "\uFEFF" + ORDER, " ".repeat(40_000) + ORDER)) {
      assertEquals(order.replace("807", "806"), edit(order, "id=9223372036854775806"));
      assertEquals(order.replace("\\u00e9😀", "a=b"), edit(order, ".s = \"a=b\""));
      assertEquals(order.replace("NaN", "null"), edit(order, "/a.b=null"));
      assertEquals(order.replace("1.10", "[2]"), edit(order, "items[0].n=[2]"));
      assertEquals(order.replace("true", "0"), edit(order, "items[1][0]=0"));
      assertEquals(order.replace("[true]", "0"), edit(order, "items[1]=0"));
      assertEquals(order.replace("{}", "{\"n\":2}"), edit(order, "items[2].n=2"));
      assertEquals(order.replace("}] }", "}],\"n\":2 }"), edit(order, "n=2"));
    }
  }

  @Test
  void invalidAssignmentPathOrJsonIsAnError() {
    for (String wrong :
        List.of("note", "=1", "note=", "note=gift", "a=1,\"b\":2", "a[]=1", "a..b=1")) {
      assertThrows(TypeConversionException.class, () -> edit(ORDER, wrong), wrong);
    }
    for (String missing : List.of("other.n=1", "id.n=1", "items[3]=1", "items.n=1")) {
      assertThrows(IOException.class, () -> edit(ORDER, missing), missing);
    }
    for (String value :
        List.of("", "ping", "{\"a\":1", "{\"a\":1,\"a\":2}", "{}{}", "\0\0\0\0\1{}")) {
      assertThrows(IOException.class, () -> edit(value, "a=1"), value);
    }
  }
}
