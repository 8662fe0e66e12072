package io.minikafka.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.jspecify.annotations.Nullable;

/**
 * A value in the original of an edit. {@link AvroWriter} copies the bytes of one that is unchanged,
 * since JSON cannot hold all that producers write, such as strings that are not UTF-8.
 *
 * @param bytes have been decoded with the type; backed by an array
 * @param json as it was shown
 */
@SuppressWarnings("ByteBufferBackingArray")
record AvroOriginal(Schema type, ByteBuffer bytes, JsonNode json) {
  /** The fields of a record. */
  Map<String, AvroOriginal> fields() throws IOException {
    BinaryDecoder in = decoder();
    Map<String, AvroOriginal> fields = new HashMap<>();
    for (Schema.Field field : type.getFields()) {
      fields.put(field.name(), next(in, field.schema(), json.path(field.name())));
    }
    return fields;
  }

  /** The values of a map. */
  Map<String, AvroOriginal> entries() throws IOException {
    BinaryDecoder in = decoder();
    Map<String, AvroOriginal> entries = new HashMap<>();
    for (long block = in.readMapStart(); block > 0; block = in.mapNext()) {
      for (long i = 0; i < block; i++) {
        String key = in.readString();
        entries.put(key, next(in, type.getValueType(), json.path(key)));
      }
    }
    return entries;
  }

  /** For each element of the edited array, its original; null for a new one. */
  List<@Nullable AvroOriginal> elements(JsonNode edited) throws IOException {
    BinaryDecoder in = decoder();
    List<AvroOriginal> stored = new ArrayList<>();
    for (long block = in.readArrayStart(); block > 0; block = in.arrayNext()) {
      for (long i = 0; i < block; i++) {
        stored.add(next(in, type.getElementType(), json.path(stored.size())));
      }
    }
    var edit = new ListEdit(texts(json), texts(edited), true);
    List<@Nullable AvroOriginal> origins = new ArrayList<>();
    for (int i = 0; i < edited.size(); i++) {
      origins.add(edit.origin(i) == ListEdit.NEW ? null : stored.get(edit.origin(i)));
    }
    return origins;
  }

  private static List<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::toString).toList();
  }

  /** The value of a union; null if it is of another branch. */
  @Nullable AvroOriginal branch(int index) throws IOException {
    BinaryDecoder in = decoder();
    Schema branch = type.getTypes().get(index);
    boolean named = AvroUnions.needsName(type, branch);
    return in.readIndex() == index
        ? next(in, branch, named ? json.path(branch.getFullName()) : json)
        : null;
  }

  private BinaryDecoder decoder() {
    return DecoderFactory.get()
        .binaryDecoder(bytes.array(), bytes.arrayOffset(), bytes.limit(), null);
  }

  private AvroOriginal next(BinaryDecoder in, Schema part, JsonNode shown) throws IOException {
    int left = in.inputStream().available();
    GenericDatumReader.skip(part, in);
    return new AvroOriginal(
        part, bytes.slice(bytes.limit() - left, left - in.inputStream().available()), shown);
  }
}
