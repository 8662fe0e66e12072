package io.minikafka.registry.format;

import static io.minikafka.registry.format.CompatibilityTest.parse;
import static io.minikafka.registry.format.SchemaType.AVRO;
import static io.minikafka.registry.format.SchemaType.JSON;
import static io.minikafka.registry.format.SchemaType.PROTOBUF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SchemaTextsTest {
  /**
   * The expected texts are those of Confluent Schema Registry 8.1.5. They identify stored schemas:
   * if a library's new version changes one, change the code and not the file.
   */
  @ParameterizedTest
  @CsvSource({
    "AVRO,record.avsc",
    "JSON,object.json",
    "PROTOBUF,proto3.proto",
    "PROTOBUF,proto3.base64",
    "PROTOBUF,proto2.proto",
    "PROTOBUF,groups.proto",
    "PROTOBUF,ranges.proto"
  })
  void canonicalAndNormalizedTextsNeverChange(SchemaType type, String file) throws Exception {
    ParsedSchema schema = type.parse(read(file), List.of());

    assertEquals(read(file + ".canonical"), schema.canonical());
    assertEquals(read(file + ".normalized"), schema.normalized());
    assertEquals(schema.normalized(), type.parse(schema.normalized(), List.of()).normalized());
    assertEquals(
        schema.canonical(),
        type.parse("\uFEFF" + read(file).replace("\n", "\r\n") + "\r\n", List.of()).canonical());
  }

  @ParameterizedTest
  @CsvSource({"proto3.proto", "groups.proto"})
  void aDescriptorMeansTheSameAsItsSource(String file) throws Exception {
    ParsedSchema schema = PROTOBUF.parse(read(file), List.of());

    assertEquals(
        schema.normalized(),
        PROTOBUF.parse(schema.formatted("serialized"), List.of()).normalized());
  }

  @Test
  void aDescriptorHasFullTypeNamesAndOnlyImportsThatAClientCanResolve() throws Exception {
    ParsedSchema schema =
        PROTOBUF.parse(
            """
            package shop; import "rules.proto"; import "e.proto";
            message M { optional E e = 1 [(rules.min) = 1]; optional bytes b = 2 [default = "\\0\\xff"]; }\
            """,
            List.of(new SchemaText("e.proto", "package shop; enum E { A = 0; }")));

    FileDescriptorProto file = ProtoSource.decode(schema.formatted("serialized")).orElseThrow();

    assertEquals(List.of("e.proto"), file.getDependencyList());
    assertEquals(".shop.E", file.getMessageType(0).getField(0).getTypeName());
    assertEquals(FieldDescriptorProto.Type.TYPE_ENUM, file.getMessageType(0).getField(0).getType());
    assertEquals("\\000\\377", file.getMessageType(0).getField(1).getDefaultValue());
  }

  @Test
  void anAvroReferenceIsInlinedOnlyOnRequest() throws Exception {
    String id = "{\"type\":\"fixed\",\"name\":\"Id\",\"size\":4}";
    ParsedSchema schema = AVRO.parse("[ \"Id\" ]", List.of(new SchemaText("Id", id)));

    assertEquals("[\"Id\"]", schema.formatted("serialized"));
    assertEquals("[" + id + "]", schema.formatted("resolved"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          AVRO     | {'type':                                  | not valid JSON at line 1
          AVRO     | 'Order'                                   | undefined type: "Order"
          AVRO     | {'type':'array','items':'Order'}          | Order
          AVRO     | ['int','int']                             | Duplicate in union
          PROTOBUF | // nothing                                | it is empty
          PROTOBUF | message M {                               | syntax error at line 1
          PROTOBUF | edition = '2023';                         | edition
          PROTOBUF | import 'a.proto'; message M {optional A a=1;}      | no reference: a.proto
          PROTOBUF | message M {optional M a=1; optional M b=1;}        | already been used
          PROTOBUF | message M {option map_entry=true;}        | key = 1 and value = 2
          JSON     | []                                        | it must be an object
          JSON     | {} {}                                     | more than one JSON value
          JSON     | {'properties':{'a':{'type':'int'}}}       | properties.a.type must be null, boolean
          JSON     | {'pattern':'('}                           | not a regular expression
          JSON     | {'multipleOf':1e-99999999}                | at most 1000 digits
          JSON     | {'title':'\\ud800'}                       | not valid Unicode
          JSON     | {'$ref':'#/definitions/a'}                | refers to nothing
          JSON     | {'$ref':'a.json'}                         | not one of its references
          """)
  void anInvalidSchemaIsRefusedWithTheReason(SchemaType type, String text, String reason) {
    assertRefused(reason, type, text);
  }

  @Test
  void aRefIsNeverLoadedFromItsUri() {
    URI existing = Path.of("src/test-data/schema-formats/object.json").toUri();

    assertRefused("not one of its references", JSON, "{'$ref':'" + existing + "'}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'fields':[{'name':'a','type':'string','default':null}] | the default of the field 'a'
          'fields':[{'name':'a-b','type':'string'}]              | a-b
          'fields':[],'namespace':'my-shop'                      | my-shop
          """)
  void badAvroNamesAndDefaultsAreRefusedOnlyInANewVersion(String part, String reason)
      throws Exception {
    ParsedSchema schema = parse(AVRO, "{'type':'record','name':'R'," + part + "}");

    assertEquals(schema.canonical(), schema.normalized());
    String message =
        assertThrows(InvalidSchemaException.class, () -> schema.checkNew(Stream::empty)).toString();
    assertTrue(message.contains(reason), message);
  }

  static void assertRefused(String reason, SchemaType type, String text) {
    String message =
        assertThrows(InvalidSchemaException.class, () -> parse(type, text).checkNew(Stream::empty))
            .toString();
    assertTrue(message.contains(reason), message);
  }

  private static String read(String file) throws IOException {
    return Files.readString(Path.of("src/test-data/schema-formats", file));
  }
}
