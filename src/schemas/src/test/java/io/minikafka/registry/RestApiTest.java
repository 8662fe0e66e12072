package io.minikafka.registry;

import static io.minikafka.codec.Field.field;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.registry.format.SchemaType;
import io.minikafka.registry.rest.RestApi;
import io.minikafka.registry.rest.RestResponse;
import io.minikafka.sim.SimDisk;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each line of a script is a request, then an error code or what the response contains. A body is
 * JSON with single quotes, in which {@code $NAME} stands for the fields of a schema.
 */
class RestApiTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String A = "{'type':'record','name':'ZA','fields':[%s]}";
  private static final String B = "{'type':'record','name':'ZB','fields':[{'name':'a','type':%s}]}";
  private static final Map<String, String> SCHEMAS =
      Map.of(
          "$EMPTY",
          field(A.formatted("")),
          "$SPACED",
          field(A.formatted(" ")),
          "$OPTIONAL",
          field(A.formatted("{'name':'x','type':'int','default':1}")),
          "$REQUIRED",
          field(A.formatted("{'name':'x','type':'int'}")),
          "$INLINED",
          field(B.formatted(A.formatted(""))),
          "$HUGE",
          field(A.formatted(" ".repeat(200_000))),
          "$DENSE",
          field("{'type':'int','x':[" + "{},".repeat(10_000) + "1]}"),
          "$BAD_DEFAULT",
          field(A.formatted("{'name':'x','type':'int','default':null}")),
          "$REFERRER",
          field(B.formatted("'ZA'")) + ",'references':[{'name':'ZA','subject':'zz','version':1}]");

  private final SimRegistry sim = new SimRegistry(new SimDisk(1));
  private SubjectAccess who = SubjectAccess.ALL;

  RestApiTest() throws IOException {}

  private static String field(String schema) {
    return "'schema':'" + schema.replace("'", "\\'") + "'";
  }

  private void run(String script) {
    for (String line : script.lines().toList()) {
      String[] sides = line.split(" -> ", 2);
      String[] request = (sides[0] + " ").split(" ", 3);
      String body = request[2];
      for (var schema : SCHEMAS.entrySet()) {
        body = body.replace(schema.getKey(), schema.getValue());
      }
      String response = call(request[0], request[1], body.replace('\'', '"')).replace('"', '\'');
      boolean isError = sides[1].matches("\\d{3,5}");
      assertTrue(
          isError
              ? response.startsWith("{'error_code':" + sides[1] + ",")
              : response.contains(sides[1]) && !response.contains("error_code"),
          line + ", but got " + response);
    }
  }

  private String call(String method, String uri, String body) {
    var api = new RestApi(sim.registry);
    try {
      RestResponse part = SimRegistry.value(api.handle(method, uri, body.getBytes(UTF_8), who));
      var all = new StringBuilder(text(part));
      while (part.rest().isPresent()) {
        part = api.next(part).join();
        all.append(text(part));
      }
      return all.toString();
    } catch (RegistryException e) {
      return text(RestResponse.error(e));
    }
  }

  private static String text(RestResponse part) {
    assertTrue(part.bytes().length() < 40_000);
    return new String(part.bytes().toArray(), UTF_8);
  }

  /** The GUIDs are those that Confluent's registry 8.1 gave the same schemas. */
  @Test
  void registersAndFinds() {
    run(
        """
        POST /subjects/zz/versions {$SPACED} -> 'id':1,'guid':'5fd4b763-1936-5378-556b-e0f0b1bde00a'
        POST /subjects/zz/versions {$EMPTY,'metadata':{'tags':{}},'ruleSet':null,'references':[]} -> 'version':1,'id':1
        POST /subjects/a%2Fb+c/versions {$EMPTY} -> 'id':1
        POST /subjects/b/versions {$REFERRER} -> 'guid':'a699ab48-c320-cb5a-7ccb-0a1708637e8c'
        POST /subjects/b {$INLINED} -> 'id':2
        POST /subjects/b {$EMPTY} -> 40403
        POST /subjects/c {$EMPTY} -> 40401
        GET /schemas/ids/2?format=serialized -> 'references':[{'name':'ZA','subject':'zz','version':1}]
        GET /schemas/ids/1?subject=other&fetchMaxId=true -> 'maxId':2
        GET /schemas/ids/1/subjects -> ['a/b+c','zz']
        GET /schemas/guids/5fd4b763-1936-5378-556b-e0f0b1bde00a/ids -> [{'context':'.','id':1}]
        GET /subjects/:.:zz/versions/latest/schema -> {'type':'record'
        GET /subjects/zz/versions/1/referencedby -> [2]
        GET /subjects?subjectPrefix=:*:&offset=1&limit=1 -> ['b']
        """);
  }

  @Test
  void refusesWhatIsInvalidOrUnsupported() {
    run(
        """
        POST /subjects/a/versions { -> 400
        POST /subjects/a/versions {'schema':{}} -> 400
        POST /subjects/a/versions {$EMPTY,'id':4294967297} -> 400
        POST /subjects/a/versions {} -> 42201
        POST /subjects/a/versions {$EMPTY,'schemaType':'XML'} -> 42201
        POST /subjects/a/versions {$EMPTY,'version':2} -> 42201
        POST /subjects/a/versions {$REFERRER} -> 42201
        POST /subjects/a/versions {$HUGE} -> 42209
        POST /subjects/a/versions {$DENSE} -> 42209
        POST /subjects/a/versions {$EMPTY,'ruleSet':{'domainRules':[{'name':'encrypt'}]}} -> 422
        POST /subjects/:.crm:a/versions {$EMPTY} -> 42208
        POST /subjects/a%0A/versions {$EMPTY} -> 42208
        PUT /config {'alias':'b'} -> 422
        PUT /config {'compatibility':'SOME'} -> 42203
        PUT /mode {'mode':'FORWARD'} -> 42204
        GET /subjects/a/versions/0 -> 42202
        GET /subjects/a -> 405
        GET /associations/resources/-/a -> 404
        """);
    assertFalse(sim.registry.isUsed());
  }

  @Test
  void refusesOptionsThatItWouldOtherwiseIgnore() {
    run(
        """
        PUT /config {'compatibility':'FULL','validateNewSchemas':null,'validateFields':false} -> FULL
        PUT /config {'compatibility':'FULL','validateFields':true} -> 422
        PUT /config {'compatability':'FULL'} -> 422
        DELETE /mode?recursive=false -> READWRITE
        DELETE /mode?recursive=true -> 422
        """);
  }

  @Test
  void pagesTheContexts() {
    run(
        """
        GET /contexts -> ['.']
        GET /contexts?offset=1 -> []
        """);
  }

  @Test
  void listsSoftDeletedReferrersOnRequest() {
    run(
        """
        POST /subjects/zz/versions {$EMPTY} -> 'id':1
        POST /subjects/b/versions {$REFERRER} -> 'id':2
        DELETE /subjects/b -> [1]
        GET /subjects/zz/versions/1/referencedby -> []
        GET /subjects/zz/versions/1/referencedby?deleted=true -> [2]
        """);
  }

  @Test
  void anInvalidAvroDefaultCanOnlyBeImported() {
    run(
        """
        POST /subjects/a/versions {$BAD_DEFAULT} -> 42201
        PUT /mode {'mode':'IMPORT'} -> IMPORT
        POST /subjects/a/versions {$BAD_DEFAULT,'id':7} -> 'id':7
        PUT /mode {'mode':'READWRITE'} -> READWRITE
        POST /subjects/a/versions {$BAD_DEFAULT} -> 'id':7
        POST /subjects/a/versions {$OPTIONAL} -> 'version':2
        """);
  }

  @Test
  void theCheckBeforeAnImportAllowsAnInvalidAvroDefault() {
    String text = A.formatted("{'name':'x','type':'int','default':null}").replace('\'', '"');
    var schema = new Schema(SchemaType.AVRO, text, List.of());
    var check = new Verification("a", schema, false, Optional.empty(), List.of(), 7);

    assertTrue(
        SimRegistry.value(sim.registry.write(who, 0, writes -> writes.verify(check)))
            .incompatibilities()
            .isEmpty());
  }

  @Test
  void anAvroVersionIsFoundWhateverTheOrderOfItsAttributes() {
    run(
        """
        POST /subjects/a/versions {%1$s} -> 'version':1
        POST /subjects/a {%2$s} -> 'version':1
        POST /subjects/a/versions?normalize=true {%1$s} -> 'version':1
        POST /subjects/a/versions {%3$s} -> 'version':2
        """
            .formatted(
                field("{'type':'int','z':1,'a':2}"),
                field("{'type':'int','a':2,'z':1}"),
                field("{'type':'int','a':1,'z':2}")));
  }

  @Test
  void anAvroVersionIsFoundWithItsReferencesInlinedAndItsAttributesReordered() {
    String outer = "{'type':'record','name':'ZB','fields':[{'name':'a','type':%s}],%s}";
    run(
        """
        POST /subjects/zz/versions {$EMPTY} -> 'id':1
        POST /subjects/b/versions?normalize=true {%1$s,'references':[%2$s]} -> 'id':2
        POST /subjects/b?normalize=true {%3$s} -> 'id':2
        POST /subjects/b/versions {%3$s} -> 'id':2
        POST /subjects/b {%4$s} -> 40403
        """
            .formatted(
                field(outer.formatted("'ZA'", "'z':1,'y':2")),
                "{'name':'ZA','subject':'zz','version':1}",
                field(outer.formatted(A.formatted(""), "'z':1,'y':2")),
                field(outer.formatted(A.formatted(""), "'z':2,'y':1"))));
  }

  @Test
  void aCheckRefusesWhatARegistrationWould() {
    run(
        """
        POST /compatibility/subjects/b/versions {$BAD_DEFAULT} -> 42201
        POST /subjects/zz/versions {$EMPTY} -> 'id':1
        DELETE /subjects/zz -> [1]
        POST /compatibility/subjects/b/versions {$REFERRER} -> 42201
        """);
  }

  @Test
  void theLevelSelectsVersionsAndDirections() {
    run(
        """
        POST /subjects/a/versions {$EMPTY} -> 'id':1
        POST /subjects/a/versions {$REQUIRED} -> 40901
        POST /subjects/a/versions {$OPTIONAL} -> 'id':2
        POST /compatibility/subjects/a/versions {$REQUIRED} -> true
        POST /compatibility/subjects/a/versions/1?verbose=true {$REQUIRED} -> ZA.x
        PUT /config {'compatibility':'backward_transitive'} -> BACKWARD_TRANSITIVE
        POST /subjects/a/versions {$REQUIRED} -> 40901
        GET /config/a -> 40408
        PUT /config/a {'compatibility':'FORWARD'} -> FORWARD
        POST /subjects/a/versions {$REQUIRED} -> 'id':3
        POST /compatibility/subjects/a/versions {$EMPTY} -> false
        DELETE /config/a -> FORWARD
        GET /config/a?defaultToGlobal=true -> BACKWARD_TRANSITIVE
        """);
  }

  @Test
  void deletesInTwoStepsAndKeepsWhatIsReferenced() {
    run(
        """
        POST /subjects/zz/versions {$EMPTY} -> 'id':1
        POST /subjects/b/versions {$REFERRER} -> 'id':2
        PUT /config/b {'compatibility':'FULL'} -> FULL
        DELETE /subjects/zz -> 42206
        DELETE /subjects/b?permanent=true -> 40405
        DELETE /subjects/b/versions/1?permanent=true -> 40407
        DELETE /subjects/b -> [1]
        DELETE /subjects/b -> 40404
        DELETE /subjects/b/versions/1 -> 40406
        GET /subjects?deletedOnly=true -> ['b']
        GET /schemas/ids/2 -> 'deleted':true
        DELETE /subjects/zz -> [1]
        DELETE /subjects/zz?permanent=true -> 42206
        POST /subjects/c/versions {$REFERRER} -> 42201
        DELETE /subjects/b?permanent=true -> [1]
        GET /config/b -> 40408
        GET /schemas/ids/2 -> 40403
        POST /subjects/zz/versions {$EMPTY} -> 'version':2,'id':1
        GET /subjects/zz/versions?deleted=true -> [2]
        """);
  }

  @Test
  void modesGateChanges() {
    run(
        """
        POST /subjects/zz/versions {$EMPTY,'id':7} -> 42205
        PUT /mode {'mode':'IMPORT'} -> IMPORT
        POST /subjects/zz/versions {$EMPTY} -> 42205
        POST /subjects/zz/versions {$SPACED,'id':7,'version':1} -> [ ]
        POST /subjects/zz/versions {$SPACED,'id':7,'version':1} -> 'id':7
        POST /subjects/zz {$EMPTY} -> 'id':7
        POST /subjects/zz/versions {$REQUIRED,'id':7,'version':2} -> 42205
        POST /subjects/zz/versions {$REQUIRED,'id':8,'version':1} -> 42205
        POST /subjects/zz/versions {$REQUIRED,'id':8,'version':5} -> 'version':5
        POST /subjects/b/versions {$EMPTY,'id':9} -> 'id':9
        PUT /mode {'mode':'READONLY'} -> READONLY
        POST /subjects/b/versions {$EMPTY,'id':9} -> 'id':9
        DELETE /subjects/b -> 42205
        POST /subjects/b/versions {$EMPTY} -> 'id':9
        PUT /mode/b {'mode':'READWRITE'} -> READWRITE
        POST /subjects/b/versions {$OPTIONAL} -> 'version':2
        PUT /mode {'mode':'READONLY_OVERRIDE'} -> READONLY_OVERRIDE
        DELETE /subjects/b -> 42205
        PUT /mode {'mode':'IMPORT'} -> 42205
        """);
  }

  @Test
  void anImportCanBeRepeatedAfterNormalizationWasTurnedOn() {
    var unsorted = new Schema(SchemaType.AVRO, "{\"type\":\"int\",\"z\":1,\"a\":2}", List.of());
    sim.importAs(7, "a", unsorted);
    run("PUT /config {'normalize':true} -> true");
    assertEquals(7, sim.importAs(7, "a", unsorted));
  }

  @Test
  void aDeletedIdCannotReturnWithOtherReferences() {
    run(
        """
        POST /subjects/zz/versions {$EMPTY} -> 'id':1
        POST /subjects/b/versions {$REFERRER} -> 'id':2
        """);
    sim.purge("b");
    sim.purge("zz");
    run(
        """
        POST /subjects/zz/versions {$REQUIRED} -> 'version':1,'id':3
        PUT /mode/b {'mode':'IMPORT'} -> IMPORT
        POST /subjects/b/versions {$REFERRER,'id':2} -> 42205
        """);
  }

  @Test
  void aCallerSeesItsSubjectsAndTheirReferences() {
    run(
        """
        POST /subjects/zz/versions {$EMPTY} -> 'id':1
        POST /subjects/zz/versions {$OPTIONAL} -> 'id':2
        """);
    SubjectAccess onlyB = (_, subject) -> subject.equals("b");
    who = onlyB;
    run(
        """
        GET /schemas/ids/1 -> 40403
        GET /schemas/ids/1/versions -> 40403
        GET /schemas/guids/5fd4b763-1936-5378-556b-e0f0b1bde00a -> 40403
        GET /subjects/zz/versions -> 40301
        GET /subjects/absent/versions -> 40301
        GET /config/zz -> 40301
        POST /subjects/zz {$EMPTY} -> 40301
        POST /compatibility/subjects/zz/versions {$EMPTY} -> 40301
        POST /subjects/b/versions {$REFERRER} -> 40301
        POST /subjects/b/versions {$EMPTY,'id':9} -> 40301
        PUT /mode/b {'mode':'IMPORT'} -> 40301
        PUT /config {'compatibility':'NONE'} -> 40301
        DELETE /subjects/zz/versions/1 -> 40301
        """);
    assertEquals("[]", call("GET", "/schemas", ""));
    who = SubjectAccess.ALL;
    run("POST /subjects/b/versions {$REFERRER} -> 'id':3");
    who = onlyB;
    run(
        """
        GET /subjects/zz/versions/1 -> 'id':1
        GET /subjects/zz/versions/2 -> 40301
        GET /subjects -> ['b']
        """);
  }

  @Test
  void aLongListingIsStreamedCompletely() throws IOException {
    for (int i = 0; i < 100; i++) {
      sim.register("s" + i % 2, SimRegistry.schema(i + "x".repeat(2000)));
    }
    assertEquals(100, JSON.readTree(call("GET", "/schemas", "")).size());
    assertEquals(
        List.of("99", "100"),
        JSON.readTree(call("GET", "/schemas?latestOnly=true", "")).findValuesAsText("id"));
  }

  @Test
  void anImportLeavesTheIdsThatItsSourceHasDeletedUnused() {
    sim.clock.setWall(sim.clock.millis() + 60_000);
    long ticks = (sim.clock.millis() - IdAllocator.EPOCH_MS) / IdAllocator.TICK_MS;
    sim.importAs(7, "a", SimRegistry.schema("imported"));

    // The source may count on from 7, or take its IDs from the same clock.
    assertTrue(sim.register("b", SimRegistry.schema("new")) > IdAllocator.FIRST_TIMED + ticks);
  }

  private static String hyphenated(String fields) {
    return field(
        "{'type':'record','name':'V','namespace':'my-db.public.orders','fields':[" + fields + "]}");
  }

  @Test
  void anImportedAvroSchemaEvolvesWithTheFaultsThatItHas() {
    run(
        """
        POST /subjects/a/versions {%1$s} -> 42201
        PUT /mode {'mode':'IMPORT'} -> IMPORT
        POST /subjects/a/versions {%1$s,'id':7} -> 'id':7
        POST /subjects/d/versions {$BAD_DEFAULT,'id':8} -> 'id':8
        PUT /mode {'mode':'READWRITE'} -> READWRITE
        POST /compatibility/subjects/a/versions {%2$s} -> true
        POST /subjects/a/versions {%3$s} -> 42201
        POST /subjects/a/versions {%2$s} -> 'version':2
        POST /subjects/a.DLT/versions {%1$s} -> 'id':7
        POST /subjects/b/versions {%4$s,'references':[{'name':'V','subject':'a','version':1}]} -> 'version':1
        POST /subjects/d/versions {%5$s} -> 'version':2
        """
            .formatted(
                hyphenated(""),
                hyphenated("{'name':'x','type':['null','int'],'default':null}"),
                hyphenated("{'name':'x','type':'int','default':null}"),
                field(B.formatted("'my-db.public.orders.V'")),
                field(A.formatted("{'name':'x','type':'long','default':null}"))));
  }

  @Test
  void theValidationOfNewSchemasCanBeTurnedOff() throws IOException {
    run(
        """
        PUT /config {'validateNewSchemas':false} -> 'validateNewSchemas':false
        PUT /config {'compatibility':'FULL'} -> FULL
        PUT /config/b {'validateNewSchemas':true} -> 'validateNewSchemas':true
        PUT /config {'validateNewSchemas':'no'} -> 400
        """);
    sim.cutPower();
    run(
        """
        GET /config -> {'validateNewSchemas':false,'compatibilityLevel':'FULL'}
        POST /subjects/a/versions {%s} -> 'version':1
        POST /subjects/b/versions {$BAD_DEFAULT} -> 42201
        POST /subjects/b/versions {$EMPTY} -> 'version':1
        DELETE /subjects/b -> [1]
        DELETE /subjects/b?permanent=true -> [1]
        GET /config/b -> 40408
        DELETE /config -> FULL
        POST /subjects/c/versions {$BAD_DEFAULT} -> 42201
        """
            .formatted(hyphenated("")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HEAD /subjects -> []",
        "POST /contexts/./subjects/a/versions {$EMPTY} -> 'id':1",
        "GET /contexts/:.:/config -> BACKWARD",
        "GET /contexts/subjects -> []",
        "GET /contexts/.crm/subjects -> 42208",
        "POST /subjects/a/versions {$EMPTY,'owner':'shop'} -> 'id':1",
        "PUT /config {'compatibility':'FULL','subject':'a'} -> FULL",
        "PUT /mode {'mode':'READONLY','why':'a move'} -> READONLY",
        "POST /subjects/a/versions {$EMPTY,'metadata':{'properties':{'confluent:version':'1'}}} -> 'id':1",
        "POST /subjects/a/versions {'schemaType':'PROTOBUF','schema':'import \\'confluent/type/variant.proto\\'; message M { optional confluent.type.Variant v = 1; }'} -> 'id':1"
      })
  void understandsWhatConfluentsRegistryAccepts(String line) {
    run(line);
  }

  @Test
  void anImportKeepsTheGuidThatMetadataGaveASchema() {
    run(
        """
        PUT /mode {'mode':'IMPORT'} -> IMPORT
        POST /subjects/a/versions {$EMPTY,'id':1} -> 'id':1
        POST /subjects/a/versions {$EMPTY,'id':2,'guid':'%1$s'} -> 'version':2
        GET /schemas/guids/%1$s/ids -> 'id':2
        POST /subjects/a/versions {$OPTIONAL,'id':3,'guid':'%1$s'} -> 42201
        POST /subjects/a/versions {$OPTIONAL,'id':3,'guid':'other'} -> 42201
        POST /subjects/a/versions {$OPTIONAL,'id':3,'metadata':{'properties':{'a':'b'}}} -> 422
        """
            .formatted(new UUID(1, 2)));
  }
}
