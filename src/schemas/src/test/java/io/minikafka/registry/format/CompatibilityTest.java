package io.minikafka.registry.format;

import static io.minikafka.registry.format.SchemaType.AVRO;
import static io.minikafka.registry.format.SchemaType.JSON;
import static io.minikafka.registry.format.SchemaType.PROTOBUF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CompatibilityTest {
  static Stream<String> changes() throws IOException {
    return Stream.of(
            Files.readString(Path.of("src/test-data/schema-formats/changes.txt")).split("\n\n"))
        .skip(1);
  }

  @ParameterizedTest
  @MethodSource("changes")
  void theVerdictIsConfluents(String change) throws Exception {
    String[] head = change.split(" ", 3);
    ParsedSchema before = side(SchemaType.valueOf(head[0]), change, "-");
    ParsedSchema after = side(SchemaType.valueOf(head[0]), change, "+");

    assertEquals(
        head[1].matches("FULL|BACKWARD"), after.incompatibilities(before).isEmpty(), change);
    assertEquals(
        head[1].matches("FULL|FORWARD"), before.incompatibilities(after).isEmpty(), change);
  }

  private static ParsedSchema side(SchemaType type, String change, String sign) throws Exception {
    List<SchemaText> texts =
        change
            .lines()
            .filter(line -> line.startsWith(sign))
            .map(line -> line.substring(1).split(" ", 2))
            .map(parts -> new SchemaText(parts[0], parts[1]))
            .toList();
    ParsedSchema schema = type.parse(texts.getLast().text(), texts.subList(0, texts.size() - 1));
    schema.checkNew(Stream::empty);
    return schema;
  }

  @Test
  void aProblemNamesTheFieldAndTheReason() throws Exception {
    assertEquals(
        "Order.lines[].price: the field is missing from version 1 and has no default in the new schema",
        problems(
            AVRO,
            """
            {'type':'record','name':'Order','fields':[{'name':'lines','type':['null',
              {'type':'array','items':{'type':'record','name':'Line','fields':[%s]}}]}]}\
            """,
            "",
            "{'name':'price','type':'int'}"));
    assertEquals(
        "shop.Order.id: the type of field 1 is string in the new schema, but int64 in version 1",
        problems(PROTOBUF, "package shop; message Order {optional %s id = 1;}", "int64", "string"));
    assertEquals(
        "tags[]: maxLength is 5 in the new schema, but 9 in version 1",
        problems(
            JSON,
            "{'properties':{'tags':{'items':{'type':['null','string'],'maxLength':%s}}}}",
            "9",
            "5"));
  }

  @Test
  void refusesBreakingChangesThatConfluentOverlooks() throws Exception {
    assertEquals(
        "M.a: the type of field 1 is string in the new schema, but int32 in version 1",
        problems(PROTOBUF, "message M {%s}", "optional int32 a = 1;", "oneof o {string a = 1;}"));
    assertEquals(
        "version 1 allows a string, but the new schema expects a number",
        problems(JSON, "{'$ref':'#/a','a':{'$ref':'#/b'},'b':{'type':'%s'}}", "string", "number"));
    assertEquals(
        "version 1 allows a string, but the new schema expects a string with an enum",
        problems(
            JSON,
            """
            {'$schema':'https://json-schema.org/draft/2020-12/schema',
             'anyOf':[{'type':'null'},{'type':'string'%s}]}\
            """,
            "",
            ",'enum':['a']"));
  }

  /** These lose no record, but a subject must stay acceptable to Confluent's registry. */
  @Test
  void refusesSafeChangesThatConfluentRefuses() throws Exception {
    String recent = "{'$schema':'https://json-schema.org/draft/2020-12/schema',";

    assertNotEquals(
        "",
        problems(
            JSON,
            recent + "'minLength':1,'const':'a','type':%s}",
            "'string'",
            "['string','null']"));
    assertNotEquals(
        "",
        problems(
            JSON,
            recent + "'maxProperties':3,'type':%s}",
            "'object'",
            "['array','object'],'minItems':1"));
    assertNotEquals(
        "",
        problems(
            JSON,
            recent + "'anyOf':[{'type':'string','const':'a'},{'type':'string','const':'b'%s}]}",
            ",'maxLength':4",
            ""));
    assertNotEquals(
        "",
        problems(
            JSON,
            "{'oneOf':[{'type':'array'},{'type':'array','additionalItems':%s}]}",
            "false",
            "true"));
    assertNotEquals(
        "",
        problems(
            JSON,
            "{'oneOf':[{'type':'string'},{'type':'string','format':'unknown'%s}]}",
            ",'maxLength':6",
            ""));
  }

  /** The first property passes by its second alternative, after b was compared within a. */
  @Test
  void aTypeIsNotCompatibleMerelyBecauseItWasComparedWithinOneThatFailed() throws Exception {
    String schema =
        """
        {'properties':{'first':{'anyOf':[{'$ref':'#/a'}%s]},'second':{'$ref':'#/b'}},
         'a':{'properties':{'b':{'$ref':'#/b'},'n':{'type':'%s'}}},
         'b':{'properties':{'a':{'$ref':'#/a'}}}}\
        """;

    assertTrue(
        problems(JSON, "%s", schema.formatted("", "string"), schema.formatted(",{}", "null"))
            .contains("expects null"));
  }

  @Test
  void schemasOfDifferentTypesAreIncompatible() throws Exception {
    String text = "{\"type\":\"string\"}";

    assertEquals(
        List.of(new Incompatibility("", "the reader is JSON, but the writer is AVRO")),
        JSON.parse(text, List.of()).incompatibilities(AVRO.parse(text, List.of())));
  }

  static String problems(SchemaType type, String template, String before, String after)
      throws Exception {
    return parse(type, template.replace("%s", after))
        .incompatibilities(parse(type, template.replace("%s", before)))
        .stream()
        .map(one -> one.describe("the new schema", "version 1"))
        .collect(Collectors.joining("\n"));
  }

  /** Takes single quotes for double ones. */
  static ParsedSchema parse(SchemaType type, String text) throws InvalidSchemaException {
    return type.parse(text.replace('\'', '"'), List.of());
  }
}
