package io.minikafka.frontend.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;

/**
 * Builds a request of any API from its schema, with one element in each array.
 *
 * @param text the value of every string
 * @param number the value of every number; booleans are true unless it is 0
 */
public record SampleRequests(String text, Uuid id, int number) {
  public ApiMessage of(ApiKeys api, short version) {
    Struct struct = (Struct) value(api.messageType.requestSchemas()[version]);
    ByteBuffer bytes = ByteBuffer.allocate(struct.sizeOf());
    struct.writeTo(bytes);
    ApiMessage request = api.messageType.newRequest();
    request.read(new ByteBufferAccessor(bytes.flip()), version);
    return request instanceof ProduceRequestData produce ? produce.setAcks((short) 1) : request;
  }

  private Object value(Type type) {
    if (type instanceof Schema schema) {
      Struct struct = new Struct(schema);
      for (BoundField field : schema.fields()) {
        struct.set(field, value(field.def.type));
      }
      return struct;
    }
    if (type instanceof TaggedFields) {
      return new TreeMap<Integer, Object>();
    }
    if (type.isArray()) {
      return new Object[] {value(type.arrayElementType().orElseThrow())};
    }
    return switch (type.toString().replace("COMPACT_", "").replace("NULLABLE_", "")) {
      case "BOOLEAN" -> number != 0;
      case "INT8" -> (byte) number;
      case "INT16" -> (short) number;
      case "INT32", "UINT16" -> number;
      case "INT64" -> (long) number;
      case "FLOAT64" -> (double) number;
      case "UUID" -> id;
      case "STRING" -> text;
      case "BYTES" -> UTF_8.encode(text);
      case "RECORDS" -> DataRequests.batch("none", text);
      default -> throw new AssertionError("No sample for " + type);
    };
  }
}
