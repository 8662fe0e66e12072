package io.minikafka.security.acl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.minikafka.LogLines;
import io.minikafka.app.EmbeddedBroker;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.registry.BuiltInRegistry;
import io.minikafka.registry.RegistryException;
import io.minikafka.registry.Scope;
import io.minikafka.registry.SubjectAccess;
import io.minikafka.registry.rest.RestApi;
import io.minikafka.security.RuleWarnings;
import io.minikafka.security.Security;
import io.minikafka.security.TestAcls;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A line of a script is the expected HTTP status, a user, a request and the name of its body. */
@Extended
class SubjectAclsTest {
  private static final String MONEY = "common/money.proto";
  private static final Map<String, String> BODIES =
      Map.of(
          "money",
          proto("message Money { int64 cents = 1; }", 0),
          "money2",
          proto("message Money { int64 cents = 1; string unit = 2; }", 0),
          "retyped",
          proto("message Money { string cents = 1; int64 unit = 2; }", 0),
          "guess",
          proto("message Money {}", 0),
          "order",
          proto("message Order { Money total = 1; }", 1),
          "order2",
          proto("message Order { Money total = 1; }", 2),
          "salary",
          proto("message Salary { Money net = 1; }", 1),
          "typed",
          proto("message Salary { Money net = 1; }", 1).replace(MONEY, "hr-types"),
          "none",
          "{\"compatibility\":\"NONE\"}");

  private EmbeddedBroker broker;
  private Security security;
  private BuiltInRegistry registry;

  private static String proto(String message, int moneyVersion) {
    var json = JsonNodeFactory.instance.objectNode().put("schemaType", "PROTOBUF");
    String imports = "";
    if (moneyVersion > 0) {
      imports = "import \"" + MONEY + "\";";
      json.putArray("references")
          .addObject()
          .put("name", MONEY)
          .put("subject", MONEY)
          .put("version", moneyVersion);
    }
    return json.put("schema", "syntax = \"proto3\";" + imports + message).toString();
  }

  @BeforeEach
  void start(@TempDir Path dir) throws IOException {
    Path password = Files.writeString(dir.resolve("password"), "root");
    broker =
        EmbeddedBroker.start(
            dir.resolve("data"),
            "security.enabled",
            "true",
            "security.admin-password-file",
            password.toString());
    security = broker.controls().security();
    registry = broker.controls().registry().orElseThrow();
    TestAcls.set(
        security,
        "allow shop write topic orders",
        "allow reader read topic orders",
        "allow hr write topic payroll",
        "allow eve all topic *",
        "deny eve all topic payroll");
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private void add(String acl) {
    Authorizer authorizer = TestAcls.done(security.authorizer());
    TestAcls.done(
        authorizer
            .create(Caller.BROKER, List.of(TestAcls.done(TestAcls.parse(acl))), false)
            .join());
  }

  private SubjectAccess as(String user) {
    // "ann+shop" has a token with the group shop.
    List<String> names = List.of(user.split("\\+"));
    UserGroups groups =
        names.size() == 1 ? UserGroups.LOCAL : UserGroups.ofToken(names.subList(1, names.size()));
    return security.subjectAcls(registry, new Caller(1, names.getFirst(), "", "127.0.0.1", groups));
  }

  private void run(String script) {
    for (String line : script.lines().toList()) {
      String[] words = line.replace("MONEY", "common%2Fmoney.proto").split(" ", -1);
      byte[] body = (words.length > 4 ? BODIES.get(words[4]) : "").getBytes(UTF_8);
      int status = 200;
      try {
        new RestApi(registry).handle(words[2], words[3], body, as(words[1])).join();
      } catch (CompletionException e) {
        status = ((RegistryException) e.getCause()).error().httpStatus();
      }
      assertEquals(Integer.parseInt(words[0]), status, line);
    }
  }

  private void restart(String... settings) throws IOException {
    broker.restart(settings);
    security = broker.controls().security();
    registry = broker.controls().registry().orElseThrow();
  }

  private void payrollImportsMoney() {
    run(
        """
        200 admin POST /subjects/MONEY/versions money
        200 admin POST /subjects/payroll-value/versions salary
        """);
  }

  @Test
  void readersOfJobsAndDeadLettersFetchTheSchemasOfTheirSources() {
    broker.createTopic("later", 1, "schedule.target.topic", "orders");
    add("allow support read topic dlq.orders");
    add("allow viewer describe topic orders");
    UUID letters = broker.createTopic("dlq.orders", 1);
    run(
        """
        200 admin POST /subjects/later-value/versions money
        200 admin POST /subjects/payroll-value/versions retyped
        200 reader GET /schemas/ids/1
        404 reader GET /schemas/ids/2
        403 reader GET /subjects/later-value/versions
        404 viewer GET /schemas/ids/1
        404 support GET /schemas/ids/1
        200 admin POST /subjects/orders-value/versions guess
        404 support GET /schemas/ids/3
        """);

    TopicOrigins origins = security.origins();
    origins.addSource(letters, "dlq.orders", origins.of(UUID.randomUUID(), "orders")).join();
    run(
        """
        200 support GET /schemas/ids/1
        404 support GET /schemas/ids/2
        200 support GET /schemas/ids/3
        """);
  }

  @Test
  void aProducerRegistersAndEvolvesItsImports() {
    run(
        """
        403 reader POST /subjects/MONEY/versions money
        200 shop POST /subjects/MONEY/versions money
        200 shop POST /subjects/MONEY money
        200 shop POST /subjects/orders-value/versions order
        200 shop POST /subjects/MONEY/versions guess
        200 shop GET /subjects/MONEY/versions/latest
        200 reader GET /subjects/MONEY/versions/1
        403 shop DELETE /subjects/MONEY/versions/2
        403 shop PUT /config/MONEY none
        403 nobody POST /subjects/MONEY money
        """);
  }

  @Test
  void anImportIsAsHiddenAsTheTopicsThatUseIt() {
    payrollImportsMoney();
    for (String user : List.of("eve", "shop")) {
      run(
          """
          403 USER GET /subjects/MONEY/versions/1
          403 USER GET /subjects/MONEY/versions/latest
          404 USER GET /schemas/ids/1
          403 USER POST /subjects/MONEY guess
          403 USER POST /subjects/MONEY/versions guess
          403 USER POST /compatibility/subjects/MONEY/versions guess
          403 USER POST /subjects/orders-value/versions order
          403 USER PUT /config/MONEY none
          403 USER DELETE /subjects/MONEY
          """
              .replace("USER", user));
      assertFalse(registry.visibility(as(user)).orElseThrow().hasSubject(MONEY));
    }
  }

  @Test
  void aReferenceWithAHyphenIsHiddenToo() {
    run(
        """
        200 eve POST /subjects/hr-types/versions money
        200 admin POST /subjects/payroll-value/versions typed
        403 eve GET /subjects/hr-types/versions/1
        200 hr GET /subjects/hr-types/versions/1
        """);
  }

  @Test
  void aReferenceDoesNotBelongToTheTopicBeforeItsHyphen() {
    broker.createTopic("hr", 1);
    add("allow staff all topic hr");
    run(
        """
        200 admin POST /subjects/hr-types/versions money
        200 admin POST /subjects/payroll-value/versions typed
        403 staff GET /subjects/hr-types/versions/1
        404 staff GET /schemas/ids/1
        403 staff PUT /config/hr-types none
        403 staff DELETE /subjects/hr-types
        403 eve GET /subjects/hr-types/versions/1
        200 hr GET /subjects/hr-types/versions/1
        """);
  }

  @Test
  void theRightsOnATopicAreEnoughForARecordNameInLowerCase() {
    run(
        """
        403 hr POST /subjects/orders-money/versions money
        200 shop POST /subjects/orders-money/versions money
        200 shop POST /subjects/orders-money/versions money2
        200 reader GET /schemas/ids/2
        200 hr POST /subjects/payroll-money/versions guess
        404 eve GET /schemas/ids/3
        403 eve DELETE /subjects/payroll-money
        """);
  }

  @Test
  void aTopicWithoutAclsDoesNotOpenASubjectThatHasOne() throws IOException {
    restart("security.acl-mode", "permissive");
    TestAcls.set(security, "allow hr all topic hr-...", "allow ops all cluster kafka-cluster");
    run(
        """
        200 hr POST /subjects/hr-Salary/versions money
        403 eve GET /subjects/hr-Salary/versions/1
        200 eve POST /subjects/orders-Money/versions money2
        """);
  }

  @Test
  void aProducerThatHasTheTextOfAnImportMayUseIt() {
    payrollImportsMoney();
    run(
        """
        200 shop POST /subjects/MONEY/versions money
        200 shop POST /subjects/MONEY money
        403 eve POST /subjects/other-value/versions order
        200 shop POST /subjects/orders-value/versions order
        200 reader GET /subjects/MONEY/versions/1
        404 shop GET /schemas/ids/2
        403 shop POST /subjects/payroll-value salary
        """);
  }

  @Test
  void aProducerMayBeTheFirstWithAnExtendedImport() {
    payrollImportsMoney();
    run(
        """
        403 reader POST /subjects/MONEY/versions money2
        200 shop POST /subjects/MONEY/versions money2
        200 shop POST /subjects/orders-value/versions order2
        """);
  }

  @Test
  void aTopicRecordNameFollowsItsTopic() {
    broker.createTopic("payroll-public", 1);
    run(
        """
        200 admin POST /subjects/payroll-hr.Salary/versions money
        403 eve GET /subjects/payroll-hr.Salary/versions/1
        404 eve GET /schemas/ids/1
        403 eve DELETE /subjects/payroll-hr.Salary
        403 shop POST /subjects/payroll-hr.Salary money
        200 hr POST /subjects/payroll-hr.Salary/versions money2
        200 hr POST /subjects/payroll-Salary/versions money
        403 hr POST /subjects/payroll-public-hr.Salary/versions money
        200 eve POST /subjects/payroll-public-hr.Salary/versions money
        403 eve POST /subjects/payroll-my-db.Salary/versions money
        """);
  }

  @Test
  void aSharedSubjectFollowsTheGroupsOfItsProducersToken() throws IOException {
    add("allow Group:hr write topic payroll");
    add("allow Group:hr2 write topic payroll");
    add("allow Group:audit read topic payroll");
    run("200 ann+hr+other POST /subjects/hr.Salary/versions money");
    restart();
    run(
        """
        200 bob+audit GET /schemas/ids/1
        404 reader GET /schemas/ids/1
        404 eve GET /schemas/ids/1
        200 ann+hr2 POST /subjects/hr.Salary/versions money2
        403 an+hr POST /subjects/hr.Salary/versions guess
        """);
  }

  @Test
  void aRecordNameIsSharedWithTheReadersOfItsProducer() {
    run(
        """
        200 shop POST /subjects/shop.Money/versions money
        200 reader GET /schemas/ids/1
        200 reader GET /subjects/shop.Money/versions/latest
        403 reader POST /subjects/shop.Money/versions money2
        403 shop DELETE /subjects/shop.Money
        404 nobody GET /schemas/ids/1
        """);
    add("deny reader all topic shop.Money");
    run(
        """
        403 reader POST /subjects/shop.Money money
        200 shop GET /schemas/ids/1
        """);
  }

  @Test
  void aSubjectThatNoProducerHasSentStaysHidden() {
    run(
        """
        200 admin POST /subjects/hr.Salary/versions money
        200 eve POST /subjects/hr.Salary/versions money
        200 eve POST /subjects/MONEY/versions money2
        404 reader GET /schemas/ids/1
        404 shop GET /schemas/ids/2
        403 shop GET /subjects/hr.Salary/versions/latest
        403 shop POST /subjects/hr.Salary/versions guess
        403 shop POST /compatibility/subjects/hr.Salary/versions guess
        """);
    assertEquals(
        List.of(),
        registry.read(as("shop"), reads -> reads.subjects("", "", Scope.ALL).toList()).join());
  }

  @Test
  void aRecordNameIsAsHiddenAsTheTopicsOfItsProducer() throws IOException {
    add("allow clerk read topic payroll");
    run("200 hr POST /subjects/hr.Salary/versions money");
    restart();
    run(
        """
        200 clerk GET /schemas/ids/1
        404 reader GET /schemas/ids/1
        404 eve GET /schemas/ids/1
        403 eve DELETE /subjects/hr.Salary
        """);
    add("allow * write topic audit");
    run("404 shop GET /schemas/ids/1");
  }

  @Test
  void anOldTextRevealsNoLaterVersion() {
    run(
        """
        200 admin POST /subjects/shop.Money/versions guess
        200 admin POST /subjects/shop.Money/versions money
        200 admin POST /subjects/shop.Money/versions money2
        200 shop POST /subjects/shop.Money money
        200 reader GET /schemas/ids/1
        200 reader GET /schemas/ids/2
        404 reader GET /schemas/ids/3
        403 shop GET /subjects/shop.Money/versions/latest
        """);
  }

  @Test
  void othersThanTheCreatorMayOnlyAdd() {
    run(
        """
        200 admin PUT /config none
        200 hr POST /subjects/shop.Money/versions money
        200 shop POST /subjects/shop.Money/versions money
        403 shop POST /subjects/shop.Money/versions guess
        403 shop POST /subjects/shop.Money/versions retyped
        200 shop POST /subjects/shop.Money/versions money2
        200 hr GET /subjects/shop.Money/versions/latest
        200 hr POST /subjects/shop.Money/versions guess
        """);
  }

  @Test
  void aSubjectThatIsCreatedAgainForgetsItsProducers() {
    run(
        """
        200 shop POST /subjects/shop.Money/versions money
        200 admin DELETE /subjects/shop.Money
        200 reader GET /schemas/ids/1
        200 admin DELETE /subjects/shop.Money?permanent=true
        200 admin POST /subjects/shop.Money/versions money2
        403 shop GET /subjects/shop.Money/versions/1
        """);
  }

  @Test
  void aLookupOfAnImportOutlastsARestart() throws IOException {
    payrollImportsMoney();
    run("200 shop POST /subjects/MONEY money");
    restart();
    run(
        """
        403 reader GET /subjects/MONEY/versions/1
        200 shop POST /subjects/orders-value/versions order
        """);
  }

  @Test
  void aclsThatNameASubjectKeepTheirMeaning() {
    add("allow hr write topic hr....");
    add("allow ci write topic payroll-hr.Salary");
    add("deny ci all topic payroll");
    add("deny hr all topic payroll-hr.Bonus");
    run(
        """
        200 hr POST /subjects/hr.Salary/versions money
        404 shop GET /schemas/ids/1
        403 shop POST /subjects/hr.Salary/versions money2
        200 eve GET /schemas/ids/1
        200 eve DELETE /subjects/hr.Salary
        200 ci POST /subjects/payroll-hr.Salary/versions money
        403 hr POST /subjects/payroll-hr.Bonus/versions money
        """);
  }

  @Test
  void onlyAUsersDenyOnATopicYieldsToItsOwnAllowOnASubject() {
    add("allow ann describe topic payroll-hr.Salary");
    add("deny Group:temps all topic payroll");
    add("allow Group:audit describe topic payroll-hr.Salary");
    run(
        """
        200 hr POST /subjects/payroll-hr.Salary/versions money
        200 ann+staff GET /subjects/payroll-hr.Salary/versions/1
        403 ann+temps GET /subjects/payroll-hr.Salary/versions/1
        404 ann+temps GET /schemas/ids/1
        200 bob+audit GET /schemas/ids/1
        404 eve+audit GET /schemas/ids/1
        """);
  }

  @Test
  void aProducersTokenDoesNotGetTheGroupsOfALocalUser() throws IOException {
    TestAcls.done(
        security.users().create(Caller.BROKER, "hr", "password", Set.of("shop"), false).join());
    add("allow Group:shop write topic orders");
    add("allow clerk read topic payroll");
    run("200 hr+other POST /subjects/hr.Salary/versions money");
    restart();
    run(
        """
        200 clerk GET /schemas/ids/1
        404 reader GET /schemas/ids/1
        """);
  }

  @Test
  void aPrefixForTopicsDoesNotExcludeTheirUsers() {
    broker.createTopic("orders", 1);
    add("allow streams all topic orders...");
    run(
        """
        200 shop POST /subjects/orders.v1.Money/versions money
        200 reader GET /schemas/ids/1
        404 hr GET /schemas/ids/1
        """);
  }

  @Test
  void anAclCanReserveAnImportWithoutStoppingItsProducers() {
    String acl = "allow ci write topic " + MONEY;
    assertEquals(
        Optional.empty(), new RuleWarnings(security).in(TestAcls.done(TestAcls.parse(acl))));
    add(acl);
    run(
        """
        200 ci POST /subjects/MONEY/versions money
        200 shop POST /subjects/MONEY/versions money
        200 shop POST /subjects/orders-value/versions order
        200 reader GET /subjects/MONEY/versions/latest
        403 shop POST /subjects/MONEY/versions money2
        200 ci POST /subjects/MONEY/versions money2
        """);
  }

  @Test
  void theLogNamesTheAclThatAHiddenIdNeeds() {
    add("allow triage read topic orders.DLT");
    run("200 shop POST /subjects/orders-value/versions money");
    try (var log = new LogLines(AuditLog.class.getName())) {
      run("404 triage GET /schemas/ids/1?subject=orders.DLT-value");
      assertTrue(
          log.lines().toString().contains("'triage' at 127.0.0.1: DESCRIBE topic 'orders'"),
          log.lines()::toString);
    }
    add("allow triage describe topic orders");
    run("200 triage GET /schemas/ids/1");
  }
}
