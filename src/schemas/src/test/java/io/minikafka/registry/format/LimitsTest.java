package io.minikafka.registry.format;

import static io.minikafka.registry.format.CompatibilityTest.problems;
import static io.minikafka.registry.format.SchemaTextsTest.assertRefused;
import static io.minikafka.registry.format.SchemaType.AVRO;
import static io.minikafka.registry.format.SchemaType.JSON;
import static io.minikafka.registry.format.SchemaType.PROTOBUF;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Without a limit, these schemas overflow the stack, fill the heap or take years. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LimitsTest {
  private static final String TOO_COMPLEX =
      "the new schema and version 1 are too complex to compare";

  @Test
  void deepNestingIsRefused() {
    assertRefused("levels deep", AVRO, "{'type':'array','items':".repeat(10_000));
    assertRefused("levels deep", JSON, "{'not':".repeat(10_000));
    assertRefused("levels deep", PROTOBUF, "message M { // }\n".repeat(10_000));
    assertRefused("levels deep", PROTOBUF, "option (a) = " + "{b:'}' a:".repeat(10_000));
    assertRefused("levels deep", PROTOBUF, "option (a)" + ".b".repeat(10_000) + " = 1;");
  }

  @Test
  void aLongChainOfAvroNamesIsRefused() {
    String chain =
        each(3_000, "{'type':'record','name':'R<i>','fields':[{'name':'a','type':'R<next>'}]},");

    assertRefused("nested", AVRO, "[" + chain + "{'type':'fixed','name':'R3000','size':1}]");
  }

  @Test
  void aLongPrefixOfManyNamesIsRefused() {
    String prefix = "p".repeat(900);

    assertRefused(
        "long names",
        PROTOBUF,
        "package " + prefix + "; enum E {" + each(9_000, "A<i>=<i>;") + "}");
    assertRefused(
        "long names", AVRO, "{'namespace':'" + prefix + "','aliases':[" + each(9_000, "'a<i>',"));
    assertRefused(
        "long names",
        JSON,
        "{'$id':'" + prefix + "/','anyOf':[" + each(9_000, "{'$id':'a<i>'},") + "{}]}");
  }

  @Test
  void aTypeWithExponentiallyManyPathsIsComparedOnce() throws Exception {
    String avro = "{'type':'fixed','name':'R0','size':%s}";
    for (int i = 0; i < 50; i++) {
      avro =
          "{'type':'record','name':'R%s','fields':[{'name':'a','type':%s},{'name':'b','type':'R%s'}]}"
              .formatted(i + 1, avro, i);
    }
    String json =
        "{'$ref':'#/d0',"
            + each(50, "'d<i>':{'items':[{'$ref':'#/d<next>'},{'$ref':'#/d<next>'}]},")
            + "'d50':{'minimum':%s}}";

    assertEquals(
        "R50" + ".a".repeat(50) + ": the size is 2 in the new schema, but 1 in version 1",
        problems(AVRO, avro, "1", "2"));
    assertEquals(
        "[0]".repeat(50) + ": minimum is 2 in the new schema, but 1 in version 1",
        problems(JSON, json, "1", "2"));
  }

  @Test
  void aComparisonEndsAtItsLimits() throws Exception {
    String chain =
        "{'$ref':'#/d0',"
            + each(2_000, "'d<i>':{'items':{'$ref':'#/d<next>'}},")
            + "'d2000':{'minimum':%s}}";
    String backtracking = "{'patternProperties':{'(.*a){20}b':{}},'properties':{%s}}";

    assertEquals(TOO_COMPLEX, problems(JSON, chain, "1", "2"));
    assertEquals(TOO_COMPLEX, problems(JSON, backtracking, "", "'" + "a".repeat(60) + "':{}"));
    assertEquals(
        TOO_COMPLEX,
        problems(JSON, "{'oneOf':[" + each(3_000, "{'const':'%s<i>'},") + "false]}", "a", "b"));
  }

  @Test
  void manyAlternativesAreComparedIfMostStay() throws Exception {
    assertEquals(
        "",
        problems(
            JSON,
            "{'oneOf':[%s" + each(3_000, "{'const':<i>},") + "false]}",
            "",
            "{'type':'null'},"));
  }

  @Test
  void anAmbiguousAvroDefaultIsRefused() {
    String value = "{'a':".repeat(60) + "1" + "}".repeat(60);

    assertRefused(
        "too complex",
        AVRO,
        """
        {'type':'record','name':'A','fields':[{'name':'a','default':%s,'type':['A',
          {'type':'record','name':'B','fields':[{'name':'a','type':['A','B']}]}]}]}\
        """
            .formatted(value));
  }

  @Test
  void aDenseTextWeighsMoreThanItsLength() {
    String documented = "{'type':'int','a':1,'doc':'" + "word ".repeat(100) + "'}";

    assertEquals(documented.length(), SchemaType.weight(documented));
    assertEquals(4_800, SchemaType.weight("{},".repeat(100)));
    assertEquals(800, SchemaType.weight("IgAi".repeat(100)));
  }

  @Test
  void tooManyProtobufDeclarationsAreRefused() {
    assertRefused("top-level declarations", PROTOBUF, each(2_001, "message M<i> {}"));
  }

  private static String each(int count, String template) {
    return IntStream.range(0, count)
        .mapToObj(i -> template.replace("<i>", "" + i).replace("<next>", "" + (i + 1)))
        .collect(Collectors.joining());
  }
}
