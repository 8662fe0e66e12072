package io.minikafka.broker.match;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import dev.cel.common.values.NullValue;
import io.minikafka.broker.match.NoResultException.Reason;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the projected parts of a JSON document as CEL values, and validates all of it. A number
 * that neither a long nor a double can hold becomes a string, which {@link Comparisons} compares
 * exactly.
 */
public final class JsonReader {
  private static final int MAX_DEPTH = 200;

  /** Jackson decodes an array up to this size in one pass, which is faster than a stream. */
  private static final int COPIED_BYTES = 8 << 10;

  /** A double holds any number of up to 15 digits. */
  private static final int EXACT_DIGITS = 15;

  /** A table of field names would grow with the data. Python writes NaN and Infinity. */
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(MAX_DEPTH)
                  .maxStringLength(MemoryLimit.MAX_BYTES / Character.BYTES)
                  .build())
          .build();

  private final JsonParser in;
  private final MemoryLimit memory;

  private JsonReader(JsonParser in, MemoryLimit memory) {
    this.in = in;
    this.memory = memory;
  }

  /** Whether the remaining bytes are one JSON value, as far as the limits allow reading them. */
  public static boolean isJson(ByteBuffer bytes) {
    try {
      return read(bytes, new Projection(), new MemoryLimit()) != null;
    } catch (NoResultException _) {
      return true;
    }
  }

  /** Null if the remaining bytes are not one JSON value. */
  static @Nullable Object read(ByteBuffer bytes, Projection wanted, MemoryLimit memory) {
    try (JsonParser in = parser(bytes)) {
      if (in.nextToken() == null) {
        return null;
      }
      Object value = new JsonReader(in, memory).value(wanted);
      return in.nextToken() == null ? value : null;
    } catch (StreamConstraintsException e) {
      throw e.getOriginalMessage().startsWith("String")
          ? MemoryLimit.exceeded()
          : new NoResultException(
              Reason.TOO_COSTLY, "its JSON is nested too deeply, or a name or number is too long");
    } catch (IOException _) {
      return null;
    }
  }

  private static JsonParser parser(ByteBuffer bytes) throws IOException {
    if (bytes.remaining() > COPIED_BYTES) {
      return FACTORY.createParser(new ByteBufferBackedInputStream(bytes.duplicate()));
    }
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(bytes.position(), copy);
    return FACTORY.createParser(copy);
  }

  private Object value(Projection wanted) throws IOException {
    Object value =
        switch (in.currentToken()) {
          case START_OBJECT -> object(wanted);
          case START_ARRAY -> array(wanted);
          case VALUE_STRING -> wanted.isWhole() ? in.getText() : "";
          case VALUE_NUMBER_INT ->
              in.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                  ? Numbers.canonical(in.getDecimalValue())
                  : (Object) in.getLongValue();
          case VALUE_NUMBER_FLOAT -> decimal();
          case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
          default -> NullValue.NULL_VALUE;
        };
    memory.add(value instanceof String text ? text.length() : 0);
    return value;
  }

  private Map<String, Object> object(Projection wanted) throws IOException {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
      Projection field = wanted.field(name);
      in.nextToken();
      if (field == null) {
        in.skipChildren();
      } else {
        memory.add(name.length());
        fields.put(name, value(field));
      }
    }
    return fields;
  }

  private List<Object> array(Projection wanted) throws IOException {
    List<Object> elements = new ArrayList<>();
    if (!wanted.isWhole()) {
      in.skipChildren();
      return elements;
    }
    while (in.nextToken() != JsonToken.END_ARRAY) {
      elements.add(value(wanted));
    }
    return elements;
  }

  private Object decimal() throws IOException {
    String digits = in.getText();
    double value = in.getDoubleValue();
    boolean inRange = Double.isFinite(value) && Math.abs(value) >= Double.MIN_NORMAL;
    if (inRange && digits.length() <= EXACT_DIGITS) {
      return value;
    }
    BigDecimal exact = Numbers.parse(digits);
    return exact == null || Numbers.isExactly(exact, value) ? value : Numbers.canonical(exact);
  }
}
