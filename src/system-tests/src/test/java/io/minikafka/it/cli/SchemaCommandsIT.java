package io.minikafka.it.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.console.Browser;
import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.suite.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The schema commands, apply and the console. Each test has its own subjects. */
@Timeout(240)
class SchemaCommandsIT {
  private static final String USER =
      "{\"type\":\"record\",\"name\":\"User\",\"doc\":\"it's\",\"fields\":[{\"name\":\"%s\",\"type\":\"string\"}]}";

  @TempDir static Path dir;
  private static CommandLineRig rig;

  @BeforeAll
  static void start() throws Exception {
    rig = new CommandLineRig(dir);
    write("name.avsc", USER.formatted("name"));
    write("email.avsc", USER.formatted("email"));
  }

  @AfterAll
  static void stop() {
    rig.close();
  }

  private static void write(String name, String text) throws IOException {
    Files.writeString(dir.resolve(name), text);
  }

  /** Returns standard output. */
  private static String expect(int code, String line, String... parts) throws Exception {
    var result = rig.run(line.replace("~", dir.toString()).split(" "));
    assertEquals(code, result.exitCode(), result::toString);
    for (String part : parts) {
      assertTrue((result.out() + result.err()).contains(part), () -> part + " in " + result);
    }
    return result.out();
  }

  @Test
  void dryRunsChangeNothingAndChangesAreLogged() throws Exception {
    expect(0, "schema register a ~/name.avsc --dry-run", "would register version 1 of a (AVRO)");
    expect(0, "schema check a ~/email.avsc", "no version");
    expect(0, "schema register a ~/name.avsc --output json", "\"created\":true");
    expect(0, "schema alter a --compatibility none --dry-run");
    expect(0, "schema delete a --dry-run");
    expect(3, "schema check a ~/email.avsc --output json", "\"path\":\"User.email\"");
    expect(0, "schema check a ~/email.avsc --compatibility none");
    expect(1, "schema register a ~/email.avsc", "User.email");
    expect(1, "schema check a ~/email.avsc --type protobuf", "Invalid schema");
    expect(1, "schema alter a --compatibility sideways", "FULL_TRANSITIVE");
    expect(0, "schema alter a --mode readonly");
    expect(1, "schema alter a --compatibility none", "READONLY");
    expect(0, "schema alter a --reset mode --compatibility none");
    expect(0, "schema configs a --output json", "\"own\":{\"compatibility\":\"NONE\"}");
    assertEquals(USER.formatted("name") + "\n", expect(0, "schema get a"));
    expect(2, "schema delete a", "--yes");
    expect(1, "schema delete a --permanent --yes", "soft-deleted");
    expect(0, "schema delete a 1 --yes");
    assertEquals(
        4,
        rig.broker()
            .output()
            .lines()
            .filter(line -> line.contains("of subject 'a' for user"))
            .count());
  }

  @Test
  void adminAppendsAndCopiesAreValidated() throws Exception {
    expect(0, "topic create strict --config confluent.value.schema.validation=true");
    expect(0, "topic create loose");
    expect(0, "log append loose --value x");
    expect(1, "log append strict --value x --dry-run --output json", "SCHEMA_NOT_REGISTERED");
    expect(1, "search loose --resend-to strict", "does not begin with a schema ID");
  }

  @Test
  void applyChecksAgainstItsOwnEarlierSteps() throws Exception {
    String file =
        """
        schemas:
          - {subject: b, file: name.avsc}
          - {subject: b, file: email.avsc%s}
        """;
    write("b.yaml", file.formatted(""));
    expect(1, "apply -f ~/b.yaml --dry-run", "line 3", "User.email");
    expect(1, "apply -f ~/b.yaml", "no changes made");
    write("b.yaml", file.formatted(", references: [{name: User, subject: b}]"));
    expect(1, "apply -f ~/b.yaml", "cycle");
    write("b.yaml", file.formatted(", compatibility: none"));
    expect(3, "apply -f ~/b.yaml --dry-run", "3 changes needed");
    expect(0, "apply -f ~/b.yaml", "3 changes made");
    expect(0, "apply -f ~/b.yaml", "no changes needed");
  }

  @Test
  @Slow
  void anExportRestoresReferencesToOlderVersionsUnderOtherNumbers() throws Exception {
    write(
        "c.yaml",
        """
        schemas:
          - subject: order
            schema: syntax = 'proto3'; import 'm.proto'; message Order { Money total = 1; }
            references: [{name: m.proto, subject: money, version: 7}]
          - {subject: money, version: 7, schema: "syntax = 'proto3'; message Money { int64 cents = 1; }"}
          - {subject: money, compatibility: full, schema: "syntax = 'proto3'; message Money { int64 cents = 1; string unit = 2; }"}
          - {subject: user, file: name.avsc}
          - {subject: large, schema: '{"type": "object", "title": "größe %s"}'}
        """
            .formatted("x".repeat(140_000)));
    expect(0, "apply -f ~/c.yaml", "large: version 1, JSON");
    write("export.yaml", expect(0, "export", "schema: |", "subject: user"));
    expect(0, "apply -f ~/export.yaml --prune", "no changes needed");
    write("none.yaml", "schemas: []");
    expect(1, "apply -f ~/none.yaml --prune", "--allow-data-loss");
    expect(0, "apply -f ~/none.yaml --prune --allow-data-loss");
    expect(0, "schema list", "there are no schemas");
    expect(0, "apply -f ~/export.yaml");
    expect(0, "schema describe order", "m.proto=money@3");
    expect(0, "schema describe money 4", "unit", "FULL");
    expect(0, "apply -f ~/c.yaml", "no changes needed");
  }

  @Test
  @Slow
  void theConsoleChecksRegistersAndDeletes() throws Exception {
    try (var browser = new Browser(dir, rig.broker().httpPort())) {
      browser
          .open("/ui/schemas")
          .press("Register schema")
          .fill("subject", "<b>users-value")
          .fill("schema", "{")
          .press("Check")
          .sees("Invalid schema");
      browser
          .fill("schema", USER.formatted("name"))
          .press("Check")
          .sees("is valid")
          .press("Register")
          .sees("Registered version 1", "<b>users-value")
          .screenshot("schema");
      browser.press("New version").sees("References").screenshot("schema-form");
      browser
          .fill("schema", USER.formatted("email"))
          .press("Check")
          .sees("not BACKWARD compatible", "User.email")
          .screenshot("schema-incompatible");
      browser
          .press("Close")
          .press("Set compatibility")
          .choose("level", "NONE")
          .press("Set compatibility")
          .sees("Set the compatibility level", "NONE");
      browser.press("Delete").press("Delete schema").sees("Deleted 1 version").assertNoErrors();
    }
  }
}
