package io.minikafka.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.minikafka.registry.format.ProtoSource;
import io.minikafka.registry.format.SchemaText;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.apache.avro.Schema;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.Test;

/**
 * Decoding and encoding changes no value, and an edit changes only its field. The expected result
 * of an edit is generated from the same seed with another "mark" at every level.
 */
@Scaled
@Extended
class RoundTripPropertiesTest {
  private static final int ROUNDS = Scale.of(150, 10_000);
  private static final int MAX_BYTES = 1 << 20;

  private final Deadline deadline = new Deadline(() -> 0);
  private final Random random = new Random();
  private int mark;

  /** Whether to generate what JSON cannot show. */
  private boolean hidden;

  private interface Generator {
    byte[] next() throws IOException;
  }

  private byte[] generate(Generator generator, long seed, int mark, boolean hidden)
      throws IOException {
    random.setSeed(seed);
    this.mark = mark;
    this.hidden = hidden;
    return generator.next();
  }

  private static String decode(PayloadFormat format, byte[] payload) throws IOException {
    var out = new JsonOutput(MAX_BYTES);
    format.decode(ByteBuffer.allocate(1), ByteBuffer.wrap(payload), out);
    return new String(out.toByteArray(), UTF_8);
  }

  private void assertRoundTrips(PayloadFormat format, PayloadWriter writer, Generator generator)
      throws IOException {
    for (long seed : new Random(Long.getLong("seed", 1)).longs(ROUNDS).toArray()) {
      byte[] plain = generate(generator, seed, 1, false);
      String json = decode(format, plain);
      var out = new JsonOutput(MAX_BYTES);
      writer.write(json, JsonInput.parse(json, MAX_BYTES), out);
      assertEquals(json, decode(format, out.toByteArray()));
      assertArrayEquals(plain, out.toByteArray(), json);
      assertTrue(writer.showsAll(plain, MAX_BYTES), json);

      byte[] original = generate(generator, seed, 1, true);
      json = decode(format, original).replace("\"mark\":1", "\"mark\":200");
      out = new JsonOutput(MAX_BYTES);
      assertTrue(writer.edit(original, json, JsonInput.parse(json, MAX_BYTES), out), json);
      assertArrayEquals(generate(generator, seed, 200, true), out.toByteArray(), json);
    }
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private long integer() {
    return oneOf(
        List.of(
            Long.MIN_VALUE,
            Long.MAX_VALUE,
            -1L,
            random.nextLong(),
            random.nextLong() >> random.nextInt(64)));
  }

  private double real() {
    double any = Double.longBitsToDouble(random.nextLong());
    return oneOf(
        List.of(
            -0.0,
            Double.NaN,
            Double.NEGATIVE_INFINITY,
            Double.MIN_VALUE,
            Double.MAX_VALUE,
            (double) Float.MAX_VALUE,
            random.nextDouble(),
            hidden || !Double.isNaN(any) ? any : 0));
  }

  private String text() {
    return oneOf(List.of("", "NaN", "4e73920815", "2026-01-31", "<é😀>\"\\", "\0\r\n"));
  }

  private byte[] bytes() {
    return new BigInteger(random.nextInt(120), random)
        .subtract(BigInteger.valueOf(integer()))
        .toByteArray();
  }

  @Test
  void avro() throws IOException {
    var format =
        new AvroFormat(
            List.of(
                new SchemaText(
                    "",
                    """
                    {"type":"record","name":"R","fields":[
                      {"name":"text","type":"string"},
                      {"name":"number","type":["null","int","float","long","double","bytes","string"]},
                      {"name":"money","type":{"type":"bytes","logicalType":"decimal","precision":38,"scale":18}},
                      {"name":"mark","type":"int"},
                      {"name":"at","type":[{"type":"long","logicalType":"timestamp-millis"},{"type":"int","logicalType":"date"},"string"]},
                      {"name":"local","type":{"type":"long","logicalType":"local-timestamp-nanos"}},
                      {"name":"clock","type":{"type":"long","logicalType":"time-micros"}},
                      {"name":"more","type":["null","R",{"type":"array","items":"R"},{"type":"map","values":"R"}]}]}
                    """)));
    assertRoundTrips(
        format,
        new AvroWriter(format, deadline),
        () -> {
          var out = new ByteArrayOutputStream();
          writeAvro(format.schema(), EncoderFactory.get().directBinaryEncoder(out, null));
          return out.toByteArray();
        });
  }

  private void writeAvro(Schema type, Encoder out) throws IOException {
    switch (type.getType()) {
      case INT -> out.writeInt((int) integer());
      case LONG -> out.writeLong(integer());
      case FLOAT -> out.writeFloat((float) real());
      case DOUBLE -> out.writeDouble(real());
      case BYTES -> out.writeBytes(bytes());
      case STRING -> out.writeBytes(hidden ? bytes() : text().getBytes(UTF_8));
      case UNION -> {
        int index = random.nextInt(type.getTypes().size());
        out.writeIndex(index);
        writeAvro(type.getTypes().get(index), out);
      }
      case RECORD -> {
        for (Schema.Field field : type.getFields()) {
          if (field.name().equals("mark")) {
            out.writeInt(mark);
          } else {
            writeAvro(field.schema(), out);
          }
        }
      }
      case ARRAY, MAP -> {
        boolean isMap = type.getType() == Schema.Type.MAP;
        int count = random.nextInt(3);
        out.setItemCount(count);
        for (int i = 0; i < count; i++) {
          if (isMap) {
            out.writeString(text() + i);
          }
          writeAvro(isMap ? type.getValueType() : type.getElementType(), out);
        }
        out.writeInt(0);
      }
      default -> out.writeNull();
    }
  }

  @Test
  void protobuf() throws IOException {
    var schema =
        new ProtobufSchema(
            List.of(
                new SchemaText(
                    "",
                    """
                    syntax = "proto3";
                    import "google/protobuf/timestamp.proto";
                    import "google/protobuf/wrappers.proto";
                    message M {
                      enum E { A = 0; }
                      uint64 a = 1; sint64 b = 2; fixed32 c = 3; optional float d = 4; repeated double e = 5; int32 mark = 6;
                      oneof choice { string f = 7; bytes g = 8; }
                      E h = 9; google.protobuf.Timestamp at = 10; google.protobuf.UInt64Value boxed = 11;
                      M one = 12; repeated M many = 13; map<int64, M> named = 14; double i = 15;
                    }
                    """)),
            ProtoSource::parse);
    assertRoundTrips(
        new ProtobufFormat(schema),
        new ProtobufWriter(schema, "", ByteBuffer.allocate(0), deadline),
        () -> message(schema.messages().getFirst(), 0).toByteArray());
  }

  private Message message(Descriptor type, int depth) {
    var message = DynamicMessage.newBuilder(type);
    boolean isEntry = type.getOptions().getMapEntry();
    for (FieldDescriptor field : type.getFields()) {
      if (field.isRepeated()) {
        for (int left = depth < 2 ? random.nextInt(3) : 0; left > 0; left--) {
          message.addRepeatedField(field, value(field, depth));
        }
      } else if (isEntry || random.nextBoolean()) {
        message.setField(field, value(field, depth));
      }
    }
    if (hidden && !isEntry) {
      message.setUnknownFields(
          UnknownFieldSet.newBuilder().mergeVarintField(99, random.nextInt()).build());
    }
    return message.build();
  }

  private Object value(FieldDescriptor field, int depth) {
    return switch (field.getName()) {
      case "mark" -> mark;
      case "key", "seconds" -> random.nextLong(-60_000_000_000L, 250_000_000_000L);
      case "nanos" -> random.nextInt(1_000_000_000);
      default ->
          switch (field.getJavaType()) {
            case INT -> (int) integer();
            case LONG -> integer();
            case FLOAT -> (float) real();
            case DOUBLE -> real();
            case BOOLEAN -> random.nextBoolean();
            case STRING -> text();
            case BYTE_STRING -> ByteString.copyFrom(bytes());
            case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(3));
            case MESSAGE -> message(field.getMessageType(), depth + 1);
          };
    };
  }

  @Test
  void jsonSchema() throws IOException {
    var registered =
        new RegisteredSchema(
            "", 1, 1, "JSON", "{\"required\":[\"mark\"]}", List.of(), Optional.empty());
    var loader = new SchemaLoader(null, MAX_BYTES);
    assertRoundTrips(
        loader.format(registered),
        loader.writer(registered, "", ByteBuffer.allocate(0), deadline),
        () ->
            "{\"id\":%d,\"mark\":%d,\"other\":[%s,-0.0,1.10,%s]}"
                .formatted(
                    integer(),
                    mark,
                    new BigDecimal(new BigInteger(bytes()), random.nextInt(-400, 400)),
                    TextNode.valueOf(text()))
                .getBytes(UTF_8));
  }
}
