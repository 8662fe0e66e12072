package io.minikafka.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import io.minikafka.registry.format.SchemaText;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;

/**
 * Decodes Avro straight to JSON. Avro's datum readers allocate whatever size the input declares, so
 * they are not used. Bytes appear as base64, times in ISO 8601, and unions as {@link AvroUnions}
 * says.
 */
final class AvroFormat implements PayloadFormat {
  /** Holds 1,200 digits. Printing takes more than linear time. */
  private static final int MAX_DECIMAL_BYTES = 512;

  private final Schema schema;

  /**
   * @param texts each after those that it refers to; the last is the root
   */
  AvroFormat(List<SchemaText> texts) {
    Schema.Parser parser = new Schema.Parser(NameValidator.NO_VALIDATION);
    parser.setValidateDefaults(false);
    texts.subList(0, texts.size() - 1).forEach(reference -> parser.parse(reference.text()));
    schema = parser.parse(texts.getLast().text());
  }

  Schema schema() {
    return schema;
  }

  @Override
  public String decode(ByteBuffer id, ByteBuffer payload, JsonOutput out) throws IOException {
    byte[] bytes = PayloadFormat.remainingBytes(payload);
    try (JsonGenerator json = out.generator()) {
      if (schema.getType() == Schema.Type.BYTES) {
        // Confluent's serializer writes top-level bytes without their length.
        writeBytes(schema, bytes, json);
      } else {
        BinaryDecoder in = DecoderFactory.get().binaryDecoder(bytes, null);
        write(schema, in, json, out.maxBytes());
        if (!in.isEnd()) {
          throw new IOException("it has data after its end");
        }
      }
    }
    return "Avro " + schema.getFullName();
  }

  private static void write(Schema type, BinaryDecoder in, JsonGenerator json, int maxBytes)
      throws IOException {
    switch (type.getType()) {
      case NULL -> json.writeNull();
      case BOOLEAN -> json.writeBoolean(in.readBoolean());
      case INT -> writeInteger(type, in.readInt(), json);
      case LONG -> writeInteger(type, in.readLong(), json);
      case FLOAT -> json.writeNumber(in.readFloat());
      case DOUBLE -> json.writeNumber(in.readDouble());
      case STRING -> json.writeString(readString(in));
      case BYTES -> writeBytes(type, read(in, in.readLong()), json);
      case FIXED -> writeBytes(type, read(in, type.getFixedSize()), json);
      case ENUM -> json.writeString(choose(type.getEnumSymbols(), in.readEnum()));
      case UNION -> writeUnion(type, in, json, maxBytes);
      case RECORD -> {
        json.writeStartObject();
        for (Schema.Field field : type.getFields()) {
          json.writeFieldName(field.name());
          write(field.schema(), in, json, maxBytes);
        }
        json.writeEndObject();
      }
      case ARRAY -> {
        json.writeStartArray();
        for (long block = in.readArrayStart(); block > 0; block = in.arrayNext()) {
          for (long i = 0; i < block; i++) {
            write(type.getElementType(), in, json, maxBytes);
          }
        }
        json.writeEndArray();
      }
      case MAP -> {
        json.writeStartObject();
        for (long block = in.readMapStart(); block > 0; block = in.mapNext()) {
          for (long i = 0; i < block; i++) {
            json.writeFieldName(readString(in));
            write(type.getValueType(), in, json, maxBytes);
          }
        }
        json.writeEndObject();
      }
    }
  }

  private static void writeUnion(Schema union, BinaryDecoder in, JsonGenerator json, int maxBytes)
      throws IOException {
    Schema branch = choose(union.getTypes(), in.readIndex());
    String scalar = null;
    if (AvroUnions.followsScalar(union, branch)) {
      JsonOutput buffer = new JsonOutput(maxBytes);
      try (JsonGenerator one = buffer.generator()) {
        write(branch, in, one, maxBytes);
      }
      scalar = new String(buffer.toByteArray(), UTF_8);
    }
    boolean named =
        scalar == null
            ? AvroUnions.needsName(union, branch)
            : AvroUnions.needsName(union, branch, JsonInput.parse(scalar, 1));
    if (named) {
      json.writeStartObject();
      json.writeFieldName(branch.getFullName());
    }
    if (scalar == null) {
      write(branch, in, json, maxBytes);
    } else {
      json.writeRawValue(scalar);
    }
    if (named) {
      json.writeEndObject();
    }
  }

  private static <T> T choose(List<T> choices, int index) throws IOException {
    if (index < 0 || index >= choices.size()) {
      throw new IOException("invalid union or enum index " + index);
    }
    return choices.get(index);
  }

  private static String readString(BinaryDecoder in) throws IOException {
    return new String(read(in, in.readLong()), UTF_8);
  }

  private static byte[] read(BinaryDecoder in, long length) throws IOException {
    if (length < 0 || length > in.inputStream().available()) {
      throw new IOException("invalid length " + length);
    }
    byte[] bytes = new byte[(int) length];
    in.readFixed(bytes);
    return bytes;
  }

  private static void writeBytes(Schema type, byte[] bytes, JsonGenerator json) throws IOException {
    LogicalType logical = type.getLogicalType();
    if (logical instanceof LogicalTypes.Decimal decimal
        && bytes.length > 0
        && bytes.length <= MAX_DECIMAL_BYTES) {
      json.writeNumber(new BigDecimal(new BigInteger(bytes), decimal.getScale()).toString());
    } else if (logical != null && logical.getName().equals("uuid")) {
      ByteBuffer halves = ByteBuffer.wrap(bytes);
      json.writeString(new UUID(halves.getLong(), halves.getLong()).toString());
    } else {
      json.writeBinary(bytes);
    }
  }

  private static void writeInteger(Schema type, long value, JsonGenerator json) throws IOException {
    LogicalType logical = type.getLogicalType();
    String time = logical == null ? null : AvroTimes.format(logical.getName(), value);
    if (time == null) {
      json.writeNumber(value);
    } else {
      json.writeString(time);
    }
  }
}
