package io.minikafka.broker.schema;

import static io.minikafka.broker.schema.MismatchException.expected;
import static io.minikafka.broker.schema.PayloadFormat.REPLACEMENT;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the JSON that {@link AvroFormat} prints. Avro's own JSON decoder knows neither bare
 * unions nor logical types, and does not name the field in its errors. Nothing is rounded except
 * floating-point numbers, and unknown fields are errors. One thread.
 */
final class AvroWriter implements PayloadWriter {
  private static final Pattern UUID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){4}\\p{XDigit}{8}");
  private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

  private final AvroFormat format;
  private final Schema schema;
  private final Deadline deadline;

  /** It caches default values, and is slow to create. */
  private final GenericData defaults = new GenericData();

  private boolean wroteReplacement;

  AvroWriter(AvroFormat format, Deadline deadline) {
    this.format = format;
    this.schema = format.schema();
    this.deadline = deadline;
  }

  @Override
  public String name() {
    return "Avro " + schema.getFullName();
  }

  @Override
  public boolean isText() {
    return schema.getType() == Schema.Type.STRING;
  }

  @Override
  public void write(String text, JsonNode json, JsonOutput out) throws IOException {
    if (schema.getType() == Schema.Type.BYTES) {
      // Confluent's serializer writes top-level bytes without their length.
      out.write(bytes(schema, json));
    } else {
      write(schema, json, null, EncoderFactory.get().directBinaryEncoder(out, null));
    }
  }

  @Override
  public boolean edit(byte[] original, String text, JsonNode json, JsonOutput out)
      throws IOException {
    if (schema.getType() == Schema.Type.BYTES) {
      return PayloadWriter.super.edit(original, text, json, out);
    }
    String shown = decode(original, out.maxBytes());
    JsonNode before = JsonInput.parse(shown, out.maxBytes() / JsonInput.BYTES_PER_VALUE);
    var old = new AvroOriginal(schema, ByteBuffer.wrap(original), before);
    wroteReplacement = false;
    write(schema, json, old, EncoderFactory.get().directBinaryEncoder(out, null));
    return !wroteReplacement || !shown.contains(REPLACEMENT);
  }

  @Override
  public boolean showsAll(byte[] payload, int maxBytes) throws IOException {
    return !decode(payload, maxBytes).contains(REPLACEMENT);
  }

  private String decode(byte[] payload, int maxBytes) throws IOException {
    var json = new JsonOutput(maxBytes);
    format.decode(ByteBuffer.allocate(0), ByteBuffer.wrap(payload), json);
    return new String(json.toByteArray(), UTF_8);
  }

  /** Whether a value that is neither an object nor an array fits the type. */
  static boolean fits(Schema type, JsonNode scalar) throws IOException {
    try {
      var nowhere = OutputStream.nullOutputStream();
      writeScalar(type, scalar, EncoderFactory.get().directBinaryEncoder(nowhere, null));
      return true;
    } catch (MismatchException _) {
      return false;
    }
  }

  private void write(Schema type, JsonNode json, @Nullable AvroOriginal old, Encoder out)
      throws IOException {
    deadline.check();
    if (old != null && old.json().equals(json)) {
      out.writeFixed(old.bytes());
      return;
    }
    switch (type.getType()) {
      case UNION -> {
        AvroUnions.Choice choice = AvroUnions.choose(type, json);
        int index = type.getIndexNamed(choice.branch().getFullName());
        out.writeIndex(index);
        write(choice.branch(), choice.value(), old == null ? null : old.branch(index), out);
      }
      case RECORD -> writeRecord(type, require(json.isObject(), "an object", json), old, out);
      case ARRAY -> writeArray(type, require(json.isArray(), "an array", json), old, out);
      case MAP -> writeMap(type, require(json.isObject(), "an object", json), old, out);
      default -> {
        wroteReplacement |= json.isTextual() && json.asText().contains(REPLACEMENT);
        writeScalar(type, json, out);
      }
    }
  }

  private static void writeScalar(Schema type, JsonNode json, Encoder out) throws IOException {
    switch (type.getType()) {
      case NULL -> require(json.isNull(), "null", json);
      case BOOLEAN ->
          out.writeBoolean(require(json.isBoolean(), "true or false", json).asBoolean());
      case INT, LONG -> out.writeLong(integer(type, json));
      case FLOAT -> out.writeFloat((float) floatingPoint(type, json));
      case DOUBLE -> out.writeDouble(floatingPoint(type, json));
      case STRING ->
          out.writeString(
              isUuid(type) ? uuid(json) : require(json.isTextual(), "a string", json).asText());
      case BYTES -> out.writeBytes(bytes(type, json));
      case FIXED -> out.writeFixed(bytes(type, json));
      case ENUM -> {
        if (!json.isTextual() || !type.hasEnumSymbol(json.asText())) {
          throw expected("one of " + String.join(", ", type.getEnumSymbols()), json);
        }
        out.writeEnum(type.getEnumOrdinal(json.asText()));
      }
      case UNION, RECORD, ARRAY, MAP -> throw expected(type.getFullName(), json);
    }
  }

  private static JsonNode require(boolean fits, String what, JsonNode json)
      throws MismatchException {
    if (!fits) {
      throw expected(what, json);
    }
    return json;
  }

  private void writeRecord(Schema type, JsonNode json, @Nullable AvroOriginal old, Encoder out)
      throws IOException {
    for (Map.Entry<String, JsonNode> given : json.properties()) {
      if (type.getField(given.getKey()) == null) {
        throw new MismatchException(type.getFullName() + " has no such field")
            .inField(given.getKey());
      }
    }
    Map<String, AvroOriginal> fields = old == null ? Map.of() : old.fields();
    for (Schema.Field field : type.getFields()) {
      if (json.has(field.name())) {
        writeField(
            field.name(), field.schema(), json.get(field.name()), fields.get(field.name()), out);
      } else if (field.hasDefaultValue()) {
        new GenericDatumWriter<>(field.schema()).write(defaults.getDefaultValue(field), out);
      } else {
        throw new MismatchException("it is missing and has no default").inField(field.name());
      }
    }
  }

  private void writeField(
      String name, Schema type, JsonNode json, @Nullable AvroOriginal old, Encoder out)
      throws IOException {
    try {
      write(type, json, old, out);
    } catch (MismatchException e) {
      throw e.inField(name);
    }
  }

  private void writeArray(Schema type, JsonNode json, @Nullable AvroOriginal old, Encoder out)
      throws IOException {
    List<@Nullable AvroOriginal> elements = old == null ? List.of() : old.elements(json);
    out.writeArrayStart();
    out.setItemCount(json.size());
    for (int i = 0; i < json.size(); i++) {
      try {
        write(type.getElementType(), json.get(i), old == null ? null : elements.get(i), out);
      } catch (MismatchException e) {
        throw e.inElement(i);
      }
    }
    out.writeArrayEnd();
  }

  private void writeMap(Schema type, JsonNode json, @Nullable AvroOriginal old, Encoder out)
      throws IOException {
    Map<String, AvroOriginal> entries = old == null ? Map.of() : old.entries();
    out.writeMapStart();
    out.setItemCount(json.size());
    for (Map.Entry<String, JsonNode> entry : json.properties()) {
      wroteReplacement |= entry.getKey().contains(REPLACEMENT);
      out.writeString(entry.getKey());
      writeField(
          entry.getKey(), type.getValueType(), entry.getValue(), entries.get(entry.getKey()), out);
    }
    out.writeMapEnd();
  }

  /** A date or time may also be given as its number. */
  private static long integer(Schema type, JsonNode json) throws MismatchException {
    boolean small = type.getType() == Schema.Type.INT;
    String logical = type.getLogicalType() == null ? "" : type.getLogicalType().getName();
    String example = AvroTimes.format(logical, 1);
    String what =
        example != null
            ? "a " + logical + " such as \"" + example + "\""
            : "a whole number of up to " + (small ? Integer.SIZE : Long.SIZE) + " bits";
    long value =
        json.isTextual()
            ? AvroTimes.parse(logical, json.asText()).orElseThrow(() -> expected(what, json))
            : require(json.isIntegralNumber() && json.canConvertToLong(), what, json).asLong();
    require(!small || value == (int) value, what, json);
    return value;
  }

  private static double floatingPoint(Schema type, JsonNode json) throws MismatchException {
    if (json.isTextual() && NOT_FINITE.contains(json.asText())) {
      return Double.parseDouble(json.asText());
    }
    require(json.isNumber(), "a number", json);
    double value = type.getType() == Schema.Type.FLOAT ? json.floatValue() : json.doubleValue();
    require(Double.isFinite(value), "a number in the range of a " + type.getName(), json);
    return value;
  }

  private static boolean isUuid(Schema type) {
    LogicalType logical = type.getLogicalType();
    return logical != null && logical.getName().equals("uuid");
  }

  private static String uuid(JsonNode json) throws MismatchException {
    return require(UUID.matcher(json.asText()).matches(), "a UUID", json).asText();
  }

  private static byte[] bytes(Schema type, JsonNode json) throws MismatchException {
    boolean fixed = type.getType() == Schema.Type.FIXED;
    if (type.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
      byte[] digits = unscaled(decimal, json);
      return fixed ? signExtended(digits, type.getFixedSize()) : digits;
    }
    if (isUuid(type)) {
      return HexFormat.of().parseHex(uuid(json).replace("-", ""));
    }
    String what = (fixed ? type.getFixedSize() + " " : "") + "bytes in base64";
    try {
      byte[] bytes = Base64.getDecoder().decode(require(json.isTextual(), what, json).asText());
      require(!fixed || bytes.length == type.getFixedSize(), what, json);
      return bytes;
    } catch (IllegalArgumentException _) {
      throw expected(what, json);
    }
  }

  private static byte[] unscaled(LogicalTypes.Decimal type, JsonNode json)
      throws MismatchException {
    int whole = type.getPrecision() - type.getScale();
    String what =
        "a number with up to %d digits before the point and %d after it"
            .formatted(whole, type.getScale());
    BigDecimal value = require(json.isNumber(), what, json).decimalValue().stripTrailingZeros();
    require(
        value.signum() == 0
            || (value.scale() <= type.getScale()
                && (long) value.precision() - value.scale() <= whole),
        what,
        json);
    return value.setScale(type.getScale()).unscaledValue().toByteArray();
  }

  private static byte[] signExtended(byte[] digits, int size) {
    byte[] bytes = new byte[size];
    Arrays.fill(bytes, (byte) (digits[0] >> Byte.SIZE));
    System.arraycopy(digits, 0, bytes, size - digits.length, digits.length);
    return bytes;
  }
}
