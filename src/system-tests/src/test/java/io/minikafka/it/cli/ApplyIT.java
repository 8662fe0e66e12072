package io.minikafka.it.cli;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.Launcher.Result;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.protocol.Scram;
import io.minikafka.security.TestAcls;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code apply} and {@code export} against a broker with authentication, emptied after each test.
 */
class ApplyIT {
  private static final String EMPTY = "topics: []\ngroups: []\nquotas: []\nacls: []\nusers: []\n";
  private static final String UNCHANGED = "no changes needed\n";
  private static final String SECURITY =
      """
      ---
      users:
        - {name: a-b, passwordFile: first}
        - {name: a.b, passwordFile: second, groups: [pay, "010"]}
      acls:
        - {principal: a-b, topic: ord, prefixed: true, operations: [Read, DescribeConfigs]}
        - {principal: "*", group: "*", operations: read, deny: true, host: "::1"}
        - {principal: "User:CN=zoë,O=x", transactionalId: t, operations: write}
        - {principal: "Group:pay", topic: pay, operations: read}
        - {principal: "User:Group:pay", topic: other, operations: read}
        - {principal: a.b, cluster: true, operations: describe}
      """;

  @TempDir static Path dir;
  private static BrokerProcess broker;

  @BeforeAll
  static void start() throws Exception {
    Files.writeString(dir.resolve("first"), "secret-1\n");
    Files.writeString(dir.resolve("second"), "secret-2\n");
    broker =
        BrokerProcess.startForCommands(
            dir.resolve("data"),
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.admin-password-file=" + dir.resolve("first"));
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @AfterEach
  void empty() throws IOException {
    ok(apply(EMPTY, "--prune", "--allow-data-loss"));
    assertEquals(EMPTY, export());
  }

  @Test
  void exportReproducesTheConfigurationAndASecondApplyChangesNothing() throws Exception {
    String text = Files.readString(Path.of("src/test-data/apply/resources.yaml")) + SECURITY;
    assertEquals(3, apply(text, "--dry-run").exitCode());
    assertEquals(EMPTY, export());
    String changes = ok(apply(text));
    assertTrue(
        changes.matches(
            "(?s).*topic no:.*topic 010:.*topic 1e3:.*topic dlq.jobs:.*group jobs:.*17 changes made\n"),
        changes);
    Path windows =
        Files.writeString(dir.resolve("windows.yaml"), text.replace("\n", "\r\n"), UTF_16);
    assertEquals(UNCHANGED, ok(run("admin", "first", "apply", "-f", windows.toString())));
    String exported = export();
    assertEquals(UNCHANGED, ok(apply(exported, "--prune", "--dry-run")));
    assertEquals(
        UNCHANGED, ok(apply(ok(run("admin", "first", "export", "--output", "json")), "--prune")));

    empty();
    fails(apply(exported), "the variable PASSWORD_A_B_2 is not set");
    var variables =
        Map.of(
            "MINIKAFKA_PASSWORD",
            "secret-1",
            "PASSWORD_A_B",
            "secret-1",
            "PASSWORD_A_B_2",
            "secret-2");
    String line =
        "%s apply -f - --user admin --admin %s < %s"
            .formatted(Launcher.path(), address(broker), file(exported));
    ok(Launcher.runCommand(variables, List.of("sh", "-c", line)));
    assertEquals(exported, export());
    assertEquals(UNCHANGED, ok(apply(text, "--prune")));
  }

  @Test
  void everyErrorIsReportedBeforeAnyChange() throws IOException {
    ok(apply("topics: [{name: old, partitions: 3}]"));
    String before = export();
    Result result =
        apply(
            """
            topics:
              - name: valid
              - name: old
                partitions: 2
                config:
                  retention.ms: 1e3
              - name: typo
                config:
                  segment.ms: 1h
                  retension.ms: 1d
            groups: [{name: g, config: {share.renew.acknowledge.enable: no}}]
            acls: [{principal: a, topic: t, operations: reed}]
            users:
              - {name: a, passwordEnv: secret-3}
              - {name: b, passwordFile: missing}
              - {name: admin, passwordFile: first}
            """);
    IntStream.of(4, 6, 10, 11, 12, 14, 15, 16)
        .forEach(line -> fails(result, "line " + line + ": "));
    fails(result, "no changes made: 8 errors");
    assertEquals(before, export());
  }

  @Test
  void deletingDataNeedsItsFlag() throws IOException {
    ok(apply("topics: [{name: t, config: {retention.ms: 30d, deletion.protection.enable: true}}]"));
    String before = export();
    String lower = "topics: [{name: t, partitions: 2, config: {retention.ms: 1d}}]";
    fails(apply(lower, "--prune"), "retention.ms 30d -> 1d");
    assertTrue(
        apply(lower, "--dry-run", "--output", "json").out().contains("\"deletesData\":true"));
    fails(apply("topics: []", "--prune", "--allow-data-loss"), "protected from deletion");
    assertEquals(before, export());

    assertTrue(
        ok(apply(lower, "--allow-data-loss")).endsWith("partitions 1 -> 2\n2 changes made\n"));
    assertEquals(UNCHANGED, ok(apply(lower)));
    fails(apply("topics: []", "--prune"), "pass --allow-data-loss");
    assertEquals(UNCHANGED, ok(apply("topics: []", "--allow-data-loss")));
    assertEquals(UNCHANGED, ok(apply("users: []", "--prune", "--allow-data-loss")));
  }

  @Test
  void accessIsRevokedWithoutTouchingTopics() throws IOException {
    ok(apply("topics: [{name: app-store-changelog}, {name: connect-offsets}]"));
    String onlyTopics = export();
    ok(apply(SECURITY));
    String before = export();
    String access = "--prune-sections=users,acls";
    fails(apply("topics: []\nacls: []", access), "write 'users: []'");
    fails(apply("users:\nacls: []", access), "write [] for none");
    assertEquals(before, export());

    ok(apply(EMPTY, access, "--prune-exclude=users:a.b", "--prune-exclude=acls:User:CN=*,O=?"));
    String kept = export();
    assertTrue(kept.contains("name: a.b") && kept.contains("O=x"), kept);
    assertFalse(kept.contains("a-b") || kept.contains("cluster"), kept);
    ok(apply(EMPTY, access));
    assertEquals(onlyTopics, export());
  }

  @Test
  void excludedTopicsAreNeitherPrunedNorDrift() throws IOException {
    ok(
        apply(
            "topics: [{name: app-store-changelog}, {name: connect-offsets}, {name: old-connect-x}]"));
    for (String wrong :
        List.of(
            "--prune-sections=users",
            "--prune-exclude=connect-*",
            "--prune-exclude=topic:a",
            "--prune-exclude=users:",
            "--prune-exclude=users: a",
            "--prune-exclude=topics:a*,b*",
            "--prune-exclude=topics:^connect")) {
      assertEquals(2, apply(EMPTY, "--prune", "--allow-data-loss", wrong).exitCode(), wrong);
    }
    assertEquals(2, apply(EMPTY, "--prune-sections=user").exitCode());
    String regex = apply(EMPTY, "--prune", "--dry-run", "--prune-exclude=topics:connect-.*").err();
    assertTrue(regex.contains("keeps no topic"), regex);

    String[] flags = {
      "--prune", "--prune-exclude=topics:*-changelog", "--prune-exclude=topics:connect-*"
    };
    assertEquals(
        "deleted topic old-connect-x (can delete data)\n1 change made\n",
        ok(apply(EMPTY, join(flags, "--allow-data-loss"))));
    assertEquals(UNCHANGED, ok(apply(EMPTY, join(flags, "--dry-run"))));
  }

  @Test
  void invalidNameIsFoundAmongEqualTopics() throws IOException {
    fails(
        apply("topics: [{name: a}, {name: a+b}, {name: __consumer_offsets}]"),
        "no changes made: 2 errors");
  }

  @Test
  void configThatAnotherOneOverrodeIsStillSet() throws IOException {
    ok(apply("topics: [{name: t, config: {flush.policy: none, flush.messages: 1}}]"));
    ok(apply("topics: [{name: t, config: {flush.policy: commit}}]"));
    assertTrue(export().contains("flush.policy: commit"));
  }

  @Test
  void groupsChangeAfterTheDeniesAndBeforeTheAllows() throws IOException {
    ok(apply("users: [{name: a, passwordFile: first, groups: [old]}]"));
    assertEquals(UNCHANGED, ok(apply("users: [{name: a}]")));
    assertEquals(
        """
        created acl Group:new: deny read on topic secret
        updated user a: groups [old] -> [new]
        created acl User:a: allow read on topic *
        3 changes made
        """,
        ok(
            apply(
                """
                users: [{name: a, groups: [new]}]
                acls:
                  - {principal: a, topic: "*", operations: read}
                  - {principal: "Group:new", topic: secret, operations: read, deny: true}
                """)));
    String rest = ok(apply("acls: []", "--prune", "--prune-exclude", "acls:Group:*"));
    assertEquals("deleted acl User:a: allow read on topic *\n1 change made\n", rest);
  }

  @Test
  void noUserGetsAnAllowThatNeitherTheOldNorTheNewFileGivesIt() throws IOException {
    ok(
        apply(
            """
            users:
              - {name: a, passwordFile: first, groups: [temps]}
              - {name: gone, passwordFile: first, groups: [left]}
            acls:
              - {principal: a, topic: "*", operations: read}
              - {principal: "Group:temps", topic: secret, operations: read, deny: true}
              - {principal: "Group:temps", topic: news, operations: read}
              - {principal: "Group:staff", topic: old, operations: read}
              - {principal: "Group:fresh", topic: old, operations: read}
            """));
    assertEquals(
        """
        created acl Group:staff: allow read on topic news
        deleted acl User:a: allow read on topic *
        deleted acl Group:fresh: allow read on topic old
        deleted acl Group:staff: allow read on topic old
        updated user a: groups [temps] -> [staff]
        created user b: groups [fresh]
        deleted user gone
        created acl Group:left: allow read on topic new
        deleted acl Group:temps: allow read on topic news
        deleted acl Group:temps: deny read on topic secret
        10 changes made
        """,
        ok(
            apply(
                """
                users: [{name: a, groups: [staff]}, {name: b, passwordFile: first, groups: [fresh]}]
                acls:
                  - {principal: "Group:left", topic: new, operations: read}
                  - {principal: "Group:staff", topic: news, operations: read}
                """,
                "--prune")));
  }

  @Test
  void usersWithoutGroupsGetNoAllowOfTheOtherFile() throws IOException {
    String text =
        """
        users: [{name: %1$s, passwordFile: first}]
        acls: [{principal: "*", topic: %1$s, operations: read}]
        """;
    ok(apply(text.formatted("old")));
    assertEquals(
        """
        deleted acl User:*: allow read on topic old
        created user new
        deleted user old
        created acl User:*: allow read on topic new
        4 changes made
        """,
        ok(apply(text.formatted("new"), "--prune")));
  }

  @Test
  void permissiveModeOpensNoResourceWhileItsAclsAreReplaced() throws Exception {
    try (var permissive =
        BrokerProcess.start(
            dir.resolve("permissive"),
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.acl-mode=permissive",
            "-Dminikafka.security.admin-password-file=" + dir.resolve("first"))) {
      String[] flags = {"--admin", address(permissive), "--prune", "--allow-data-loss"};
      ok(
          apply(
              """
              topics: [{name: gone}]
              users: [{name: a, passwordFile: first, groups: [x]}]
              acls:
                - {principal: "Group:y", topic: gone, operations: read}
                - {principal: "Group:y", topic: pay, prefixed: true, operations: read}
              """,
              flags));
      assertEquals(
          """
          created acl User:minikafka-apply: deny describe on topic prefix pay
          created acl User:minikafka-apply: deny describe on topic gone
          deleted acl Group:y: allow read on topic gone
          deleted acl Group:y: allow read on topic prefix pay
          updated user a: groups [x] -> [y]
          created acl Group:x: allow read on topic prefix pay
          deleted topic gone (can delete data)
          deleted acl User:minikafka-apply: deny describe on topic prefix pay
          deleted acl User:minikafka-apply: deny describe on topic gone
          9 changes made
          """,
          ok(
              apply(
                  """
                  topics: []
                  users: [{name: a, groups: [y]}]
                  acls: [{principal: "Group:x", topic: pay, prefixed: true, operations: read}]
                  """,
                  flags)));
    }
  }

  @Test
  void listedConfigsNeedDescribeConfigs() throws IOException {
    String topic = "topics: [{name: t, config: {retention.ms: 30d}}]\n";
    String acl = "acls: [{principal: ci, topic: t, operations: %s}]";
    ok(apply(topic + "users: [{name: ci, passwordFile: first}]\n" + acl.formatted("describe")));
    fails(run("ci", "first", "apply", "-f", file(topic)), "not authorized to DESCRIBE_CONFIGS");

    ok(apply(acl.formatted("DescribeConfigs")));
    assertEquals(UNCHANGED, ok(run("ci", "first", "apply", "-f", file(topic))));
  }

  @Test
  void callerIsNotLockedOutThroughAGroup() throws IOException {
    String grant = "acls: [{principal: 'Group:ops', cluster: true, operations: all}";
    ok(apply("users: [{name: ci, passwordFile: first, groups: [ops]}]\n" + grant + "]"));
    for (String text :
        List.of(
            "acls: []",
            "users: [{name: ci, groups: []}]",
            grant + ", {principal: 'Group:ops', cluster: true, operations: alter, deny: true}]")) {
      fails(run("ci", "first", "apply", "--prune", "-f", file(text)), "lock out");
    }
    ok(
        run(
            "ci",
            "first",
            "apply",
            "-f",
            file("acls: [{principal: x, cluster: true, operations: describe}]")));
  }

  @Test
  void callerIsNotLockedOut() throws IOException {
    ok(
        apply(
            "users: [{name: ci, passwordFile: first}]\nacls: [{principal: ci, cluster: true, operations: all}]"));
    for (String text : List.of("users: []", "acls: []")) {
      fails(run("ci", "first", "apply", "--prune", "-f", file(text)), "who runs this command");
    }
    fails(
        run(
            "ci",
            "first",
            "apply",
            "-f",
            file("acls: [{principal: '*', cluster: true, operations: alter, deny: true}]")),
        "lock out");

    String rotated =
        file(
            """
            users: [{name: ci, passwordFile: second}, {name: later, passwordFile: first}]
            acls: [{principal: ci, cluster: true, operations: alter}]
            """);
    assertTrue(
        ok(run("ci", "first", "apply", "--prune", "-f", rotated))
            .endsWith("updated user ci: password\n4 changes made\n"));
    assertEquals(UNCHANGED, ok(run("ci", "second", "apply", "--prune", "-f", rotated)));
  }

  @Test
  void aPasswordThatKafkasApiHasStoredEndsTheOldLoginsOnce() throws Exception {
    Files.writeString(dir.resolve("old"), TestAcls.PASSWORD);
    String acls = "acls: [{principal: a, cluster: true, operations: alter}]\n";
    ok(apply(acls + "users: [{name: a, passwordFile: old}]"));
    String rotated = acls + "users: [{name: a, passwordFile: second}]";
    try (KafkaWire old = KafkaWire.login(broker.port(), "a")) {
      for (Scram scram : Scram.values()) {
        byte[] salt = {1};
        var upsertion =
            new ScramCredentialUpsertion()
                .setName("a")
                .setMechanism(ScramMechanism.fromMechanismName(scram.mechanism()).type())
                .setIterations(Scram.MIN_ITERATIONS)
                .setSalt(salt)
                .setSaltedPassword(scram.saltedPassword("secret-2", salt, Scram.MIN_ITERATIONS));
        AlterUserScramCredentialsResponseData response =
            old.call(
                new AlterUserScramCredentialsRequestData().setUpsertions(List.of(upsertion)), 0);
        assertEquals(0, response.results().getFirst().errorCode());
      }
      assertEquals("updated user a: password\n1 change made\n", ok(apply(rotated)));
      assertTrue(old.isClosedByBroker());
    }
    assertEquals(UNCHANGED, ok(apply(rotated)));
  }

  @Test
  @Slow
  void brokerWithoutAuthenticationAndWithDynamicDefaults() throws Exception {
    try (var open = BrokerProcess.launch(dir.resolve("open"));
        var kafka = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + open.port()))) {
      String admin = "--admin=" + address(open);
      ok(
          WarmCommands.run(
              "apply",
              admin,
              "--wait=55s",
              "-f",
              file("topics: [{name: a}, {name: b, config: {retention.ms: 2d}}]\nacls: []")));
      fails(WarmCommands.run("apply", admin, "-f", file(SECURITY)), "line 6: ");
      var oneDay =
          new AlterConfigOp(
              new ConfigEntry("log.retention.ms", "86400000"), AlterConfigOp.OpType.SET);
      kafka
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(oneDay)))
          .all()
          .get();
      fails(
          WarmCommands.run("apply", admin, "-f", file("topics: [{name: b}]")),
          "retention.ms 2d -> 1d (default)");

      Result exported = WarmCommands.run("export", admin);
      assertTrue(exported.err().contains("dynamic broker defaults"), exported::err);
      assertTrue(
          ok(apply(ok(exported))).startsWith("created topic a: 1 partition, retention.ms=1d\n"));
      assertEquals(exported.out(), export());
    }
  }

  @Test
  @Slow
  void failureHalfwayDeletesNothingAndCanBeContinued() throws Exception {
    try (var small =
        BrokerProcess.startBy(
            List.of("env", "JAVA_OPTS=-Xmx64m -XX:TieredStopAtLevel=1"), dir.resolve("small"))) {
      String admin = "--admin=" + address(small);
      ok(WarmCommands.run("apply", admin, "-f", file("topics: [{name: old}]")));
      Result stopped =
          WarmCommands.run(
              "apply", admin, "--prune", "--allow-data-loss", "-f", file(topics(50, 200)));
      int made = (int) stopped.out().lines().count();
      fails(stopped, "stopped after %d of 51 changes".formatted(made));
      String fitting =
          "topics:\n"
              + stopped
                  .out()
                  .replaceAll(
                      "created topic (\\w+):.*", "- {name: $1, config: {retention.ms: 30d}}");
      assertEquals(
          "deleted topic old (can delete data)\n1 change made\n",
          ok(
              WarmCommands.run(
                  "apply", admin, "--prune", "--allow-data-loss", "-f", file(fitting))));
    }
  }

  /**
   * Prints the times of the broker and the command as shipped. The last topic is on a second page.
   */
  @Test
  @Slow
  void thousandTopics() throws Exception {
    try (var fresh = BrokerProcess.startBy(Launcher.AS_SHIPPED, dir.resolve("thousand"))) {
      String file = file(topics(1001, 1));
      assertTrue(timed(fresh, "apply", "-f", file).endsWith("1001 changes made\n"));
      assertEquals(UNCHANGED, timed(fresh, "apply", "-f", file));
      assertEquals(
          1001, timed(fresh, "export").lines().filter(line -> line.contains("30d")).count());
    }
  }

  private static String timed(BrokerProcess target, String... words) throws Exception {
    long startNanos = System.nanoTime();
    String out = ok(Launcher.run(join(words, "--admin", address(target))));
    System.out.printf(
        "%s of 1,001 topics: %.1f s%n", words[0], (System.nanoTime() - startNanos) / 1e9);
    return out;
  }

  private static String topics(int count, int partitions) {
    return IntStream.range(0, count)
        .mapToObj(i -> "- {name: t%d, partitions: %d, config: *c}\n".formatted(i, partitions))
        .collect(Collectors.joining("", "x-c: &c {retention.ms: 30d}\ntopics:\n", ""));
  }

  private static String address(BrokerProcess target) {
    return "127.0.0.1:" + target.httpPort();
  }

  private static String file(String text) throws IOException {
    return Files.writeString(dir.resolve("resources.yaml"), text).toString();
  }

  private static Result apply(String text, String... flags) throws IOException {
    return run("admin", "first", join(new String[] {"apply", "-f", file(text)}, flags));
  }

  private static String export() throws IOException {
    return ok(run("admin", "first", "export"));
  }

  private static Result run(String user, String passwordFile, String... words) throws IOException {
    Result result =
        WarmCommands.run(
            join(words, "--user", user, "--password-file", dir.resolve(passwordFile).toString()));
    assertFalse(result.toString().contains("secret-"), result::toString);
    return result;
  }

  private static String[] join(String[] first, String... rest) {
    return Stream.concat(Stream.of(first), Stream.of(rest)).toArray(String[]::new);
  }

  private static String ok(Result result) {
    assertEquals(0, result.exitCode(), result::toString);
    return result.out();
  }

  private static void fails(Result result, String message) {
    assertEquals(1, result.exitCode(), result::toString);
    assertTrue(result.err().contains(message), result::err);
  }
}
