package io.minikafka.broker.match;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.cel.common.types.TypeType;
import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * The result of an expression, for people.
 *
 * @param json whether the text is JSON; otherwise it is a string without quotes
 */
public record ColumnText(String text, boolean json) {
  private static final JsonFactory FACTORY = new JsonFactory();

  /** Numbers get an exponent only beyond this many digits. */
  private static final int MAX_PLAIN_SCALE = 20;

  static ColumnText of(Object value) {
    if (!isJson(value)) {
      return new ColumnText(string(value), false);
    }
    var text = new StringWriter();
    try (JsonGenerator out = FACTORY.createGenerator(text)) {
      write(value, out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new ColumnText(text.toString(), true);
  }

  private static boolean isJson(Object value) {
    return switch (value) {
      case Double real -> Double.isFinite(real);
      case NullValue _, Boolean _, Number _, List<?> _, Map<?, ?> _ -> true;
      default -> false;
    };
  }

  private static void write(Object value, JsonGenerator out) throws IOException {
    switch (value) {
      case NullValue _ -> out.writeNull();
      case Boolean truth -> out.writeBoolean(truth);
      case Number number when isJson(number) -> {
        var exact = new BigDecimal(number.toString());
        boolean plain = Math.abs(exact.scale()) <= MAX_PLAIN_SCALE;
        out.writeNumber(plain ? exact.toPlainString() : exact.toString());
      }
      case List<?> list -> {
        out.writeStartArray();
        for (Object element : list) {
          write(element, out);
        }
        out.writeEndArray();
      }
      case Map<?, ?> map -> {
        out.writeStartObject();
        for (Map.Entry<?, ?> field : map.entrySet()) {
          out.writeFieldName(string(field.getKey()));
          write(field.getValue(), out);
        }
        out.writeEndObject();
      }
      default -> out.writeString(string(value));
    }
  }

  private static String string(Object value) {
    return switch (value) {
      case CelByteString bytes -> HexFormat.of().formatHex(bytes.toByteArray());
      case TypeType type -> type.type().name();
      default -> value.toString();
    };
  }
}
