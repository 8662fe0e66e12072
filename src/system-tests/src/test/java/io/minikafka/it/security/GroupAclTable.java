package io.minikafka.it.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.security.TestAcls;
import io.minikafka.security.TestIssuer;
import io.minikafka.security.TestKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One table of allowed and denied calls, which every interface must agree with. */
public final class GroupAclTable {
  private static final List<String> TOPICS = List.of("pay-in", "pay-salary", "news");

  private static final String RESOURCES =
      """
      topics: [{name: pay-in}, {name: pay-salary}, {name: news}]
      schemas:
        - {subject: pay-in-value, schema: '"string"'}
        - {subject: pay-salary-value, schema: '"string"'}
        - {subject: news-value, schema: '"string"'}
      users:
        - {name: ann, passwordFile: password, groups: [payments]}
        - {name: bob, passwordFile: password, groups: [payments, temps]}
        - {name: payments, passwordFile: password}
      acls:
        - {principal: "Group:payments", topic: pay-, prefixed: true, operations: [read, write]}
        - {principal: "Group:temps", topic: pay-salary, operations: all, deny: true}
        - {principal: "Group:temps", topic: pay-in, operations: write, deny: true}
        - {principal: "*", topic: news, operations: read}
        - {principal: boss, topic: "*", operations: all}
      """;

  /** A user, the claims of its token or "password", and what it may do with each topic. */
  private static final String TABLE =
      """
      ann            | password                 | describe read write | describe read write | describe read
      bob            | password                 | describe read       |                     | describe read
      payments       | password                 |                     |                     | describe read
      cara           | groups=payments          | describe read write | describe read write | describe read
      cara           | groups=payments,temps    | describe read       |                     | describe read
      cara           | groups=payments,temps,…  | describe read       |                     | describe read
      ann            | groups=admin             |                     |                     | describe read
      Group:payments | none                     |                     |                     | describe read
      boss           | groups=other             | describe read write | describe read write | describe read write
      boss           | none                     | describe read       |                     | describe read write
      boss           | overage                  | describe read       |                     | describe read write
      """;

  private final Path dir;
  private final TestIssuer issuer;
  private final int port;
  private final int httpPort;

  /** Every call goes to these ports of a broker that has the {@link #flags}. */
  public GroupAclTable(Path dir, TestIssuer issuer, int port, int httpPort) {
    this.dir = dir;
    this.issuer = issuer;
    this.port = port;
    this.httpPort = httpPort;
  }

  public static List<String> flags(Path dir, TestIssuer issuer) throws IOException {
    return List.of(
        "-Dminikafka.security.enabled=true",
        "-Dminikafka.security.admin-password-file="
            + Files.writeString(dir.resolve("password"), TestAcls.PASSWORD),
        "-Dminikafka.security.oauth-jwks-url=" + issuer.url("/jwks"),
        "-Dminikafka.security.oauth-issuer=" + TestKey.ISSUER,
        "-Dminikafka.security.oauth-audience=" + TestKey.AUDIENCE);
  }

  public void createResources() throws IOException {
    admin("apply -f " + Files.writeString(dir.resolve("resources.yaml"), RESOURCES));
    for (String topic : TOPICS) {
      admin("log append " + topic + " 0 --value " + TopicCalls.VALUE);
    }
  }

  /** Runs a command on the HTTP port. */
  String admin(String line) throws IOException {
    Launcher.Result result =
        WarmCommands.run(
            "%s --admin 127.0.0.1:%d --user admin --password-file %s"
                .formatted(line, httpPort, dir.resolve("password"))
                .split(" "));
    assertEquals(0, result.exitCode(), result::err);
    return result.out();
  }

  public void check(Predicate<String> rows) throws Exception {
    for (String line : TABLE.lines().filter(rows).toList()) {
      List<String> cells = Stream.of(line.split("\\|", -1)).map(String::strip).toList();
      String user = cells.get(0);
      try (var calls = new TopicCalls(dir, port, httpPort, user, token(user, cells.get(1)))) {
        for (int i = 0; i < TOPICS.size(); i++) {
          for (String operation : List.of("describe", "read", "write")) {
            boolean expected = cells.get(2 + i).contains(operation);
            Map<String, Boolean> results = new TreeMap<>(calls.attempt(operation, TOPICS.get(i)));
            results.put("explain", explains(user, cells.get(1), operation, TOPICS.get(i)));
            assertTrue(
                results.values().stream().allMatch(allowed -> allowed == expected),
                "%s with %s, %s %s: %s"
                    .formatted(user, cells.get(1), operation, TOPICS.get(i), results));
          }
        }
      }
    }
  }

  /** Empty for a password. "…" stands for as many further groups as Entra sends. */
  String token(String user, String claims) {
    return switch (claims) {
      case "password" -> "";
      case "none" -> issuer.token(user, Map.of());
      case "overage" -> issuer.token(user, Map.of("_claim_names", Map.of("groups", "src1")));
      default -> {
        List<String> groups = new ArrayList<>(List.of(claims.replace("groups=", "").split(",")));
        if (groups.remove("…")) {
          IntStream.range(groups.size(), 200).forEach(i -> groups.add("%036d".formatted(i)));
        }
        yield issuer.token(user, Map.of("groups", groups));
      }
    };
  }

  private boolean explains(String user, String claims, String operation, String topic)
      throws IOException {
    String groups =
        switch (claims) {
          case "password" -> "";
          case "none", "overage" -> " --groups-unknown";
          default -> claims.replace("groups=", " --member-of ").replace(",…", "");
        };
    return admin(
            "acl explain User:%s --operation %s --topic %s%s"
                .formatted(user, operation, topic, groups))
        .startsWith("allowed");
  }
}
