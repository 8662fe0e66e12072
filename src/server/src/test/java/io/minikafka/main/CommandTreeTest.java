package io.minikafka.main;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.cli.Commands;
import io.minikafka.suite.Extended;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

@Extended
class CommandTreeTest {
  private final Properties before = (Properties) System.getProperties().clone();
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @AfterEach
  void restoreProperties() {
    System.setProperties(before);
  }

  @Test
  void helpNamesTheCommands() {
    assertEquals(0, run("--help"));
    assertTrue(
        out.toString()
            .matches(
                "(?s).*\nRun:\n  serve .*\nRecords:\n  produce .*\nManage:\n  topic .*\nRecover:.*\n  backup .*\nSecure:\n  user .*\nExamples:.*"),
        out::toString);
    Commands.ALL.forEach(command ->
        assertTrue(out.toString().contains("\n  " + command.name() + " "), command::name));
  }

  @ParameterizedTest
  @CsvSource({
    "help, --help",
    "topic help, topic --help",
    "help topic, topic --help",
    "help topic create, topic create --help",
    "topic help create, topic create --help",
    "help serve, serve --help",
    "help help, --help",
  })
  void helpWorksAsACommandToo(String words, String option) {
    assertEquals(0, run(option.split(" ")));
    String told = out.toString();
    out.getBuffer().setLength(0);
    assertEquals(0, run(words.split(" ")), this::said);
    assertEquals(told, out.toString());
  }

  @Test
  void helpForAnUnknownCommandIsRefusedInOneLine() {
    for (String words : List.of("help srve", "help topic craete", "topic help craete")) {
      assertEquals(2, run(words.split(" ")), words);
      assertTrue(said().contains("; did you mean "), this::said);
      assertEquals(1, said().lines().count(), this::said);
      err.getBuffer().setLength(0);
    }
  }

  @Test
  void argumentNamedHelpIsNotAHelpRequest() {
    for (String words : List.of("topic create help", "produce help", "group describe help")) {
      assertArrayEquals(words.split(" "), CommandTree.withHelpAsOption(words.split(" ")));
    }
  }

  @Test
  void versionIsTheOneOfTheBuild() {
    assertEquals(0, run("--version"));
    assertTrue(
        out.toString().matches("(?s)minikafka \\d+\\.\\d+\\.\\d+.*Java \\d+.*"), out::toString);
  }

  @Test
  void everyCommandPrintsTheVersion() {
    for (String[] words : new String[][] {{"topic", "-V"}, {"topic", "create", "--version"}}) {
      assertEquals(0, run(words));
      assertTrue(out.toString().startsWith("minikafka "), out::toString);
      out.getBuffer().setLength(0);
    }
  }

  @Test
  void unknownPropertiesAreRefused() {
    for (String name :
        new String[] {
          "MINIKAFKA_LOG_FLUSH_POLICY",
          "minikafka-log.flush-policy",
          " minikafka.port",
          "\"minikafka.port\"",
          "'minikafka.port'",
          "minikafka.nonsense"
        }) {
      assertEquals(2, run("serve", "-D", name + "=1"), name);
      assertEquals("minikafka serve: " + name + " is not a known setting\n", said());
      err.getBuffer().setLength(0);
    }
    assertEquals(2, run("serve", "-D", "=1"));
    assertEquals("minikafka serve: -D needs a name, as in NAME=VALUE\n", said());
  }

  @Test
  void httpPortOutOfRangeIsRefusedAsAPropertyToo() {
    assertEquals(2, run("serve", "-Dquarkus.http.port=-5"));
    assertEquals("minikafka serve: quarkus.http.port is -5, must be 0 to 65535\n", said());
  }

  @Test
  void equalDataAndHttpPortsAreRefusedBeforeAnythingIsCreated(@TempDir Path dir) {
    Path data = dir.resolve("data");
    assertEquals(
        2, run("serve", "--port", "9092", "--http-port", "9092", "--data-dir", data.toString()));
    assertEquals(
        "minikafka serve: the data port and the HTTP port are both 9092 (change --port or "
            + "--http-port)\n",
        said());
    assertFalse(Files.exists(data));
  }

  @Test
  void missingCommandIsRefusedInOneLineThatListsTheCommands() {
    assertEquals(2, run("topic"));
    assertEquals(
        "minikafka topic: missing command; valid commands: create, list, describe, alter, delete-records,"
            + " delete, points, restore (see --help)\n",
        said());
    err.getBuffer().setLength(0);
    assertEquals(2, run());
    assertTrue(
        said().startsWith("minikafka: missing command; valid commands: serve, "), this::said);
    assertFalse(said().contains("train"), "which is hidden");
  }

  @Test
  void misspeltCommandIsRefusedWithASuggestion() {
    assertEquals(2, run("srve"));
    assertTrue(said().contains("did you mean serve?"), this::said);
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      value = {
        "consume t --form beginning, '--form'; did you mean --from?",
        "serve --prot 9, '--prot'; did you mean --port?",
        "topic create t --partition 3, '--partition'; did you mean --partitions?",
        "topic create t --zzz=3, '--zzz'",
        "topic list -o json, '-o'",
        "consume t --from-beginning, '--from-beginning'; did you mean --from beginning?",
        "produce --bootstrap-server h:1 --topic t, '--bootstrap-server'; did you mean --broker?",
        "topic list --bootstrap-server=h:1, `'--bootstrap-server'; did you mean --admin, with the HTTP port?`",
        "serve --bootstrap-server h:1, '--bootstrap-server'",
        "topic lits, 'lits'; did you mean list?",
        "topic lits --output text, 'lits'; did you mean list?",
        "topic list --broker h:1, `'--broker'; did you mean --admin, with the HTTP port?`",
        "consume t --admin h:1, `'--admin'; did you mean --broker, with the data port?`",
        "serve --broker h:1, '--broker'",
        "consume --topic t, `'--topic'; give TOPIC as an argument, without --topic`",
        "produce --topic=t, `'--topic'; give TOPIC as an argument, without --topic`",
        "group configs --group g, `'--group'; give GROUP as an argument, without --group`",
        "topic list --topic t, '--topic'",
        "topic create t --replication-factor 3, `'--replication-factor'; omit it, because the broker's setup decides how data is replicated`",
        "user list --replication-factor 3, '--replication-factor'",
        "create topic foo, 'create'; did you mean topic create?",
        "create topic, 'create'; did you mean topic create?",
        "list groups --admin h:1, 'list'; did you mean group list?",
        "frobnicate topic foo, 'frobnicate'",
        "topic describe a b, 'b'",
      })
  void anUnknownWordIsNamedWithAHintWhereOneApplies(String words, String told) {
    assertEquals(2, run(words.split(" ")));
    assertTrue(said().endsWith(": " + told + " (see --help)\n"), this::said);
  }

  @Test
  void flagOutOfRangeIsRefusedByItsOwnName() {
    assertEquals(2, run("serve", "--segment-bytes", "10"));
    assertEquals(
        "minikafka serve: --segment-bytes is 10, must be 1024 to 1073741824 bytes\n", said());
  }

  @Test
  void settingOutOfRangeIsRefusedByItsFullName() {
    assertEquals(2, run("serve", "-Dminikafka.storage.forcers=65"));
    assertEquals("minikafka serve: minikafka.storage.forcers is 65, must be 1 to 64\n", said());
  }

  @Test
  void numberBeyondItsTypeIsRefusedWithItsRange() {
    assertEquals(2, run("serve", "--segment-bytes", "99999999999"));
    assertEquals(
        "minikafka serve: --segment-bytes is 99999999999, must be 1024 to 1073741824 bytes\n",
        said());
  }

  @Test
  void unresolvableHostIsNamedWithItsFlag() {
    assertEquals(1, run("serve", "--host", "256.0.0.1"));
    assertEquals(
        "minikafka serve: --host is \"256.0.0.1\", which is not an address or a resolvable "
            + "host name\n",
        said());
    err.getBuffer().setLength(0);
    System.clearProperty("minikafka.host");
    assertEquals(1, run("serve", "-Dminikafka.host=no-such-host.invalid"));
    assertTrue(
        said()
            .startsWith(
                "minikafka serve: minikafka.host is \"no-such-host.invalid\", which is not "),
        this::said);
  }

  @Test
  void httpPortOutOfRangeIsRefused() {
    assertEquals(2, run("serve", "--http-port", "65536"));
    assertEquals("minikafka serve: --http-port is 65536, must be 0 to 65535\n", said());
  }

  @Test
  void mistypedSettingGetsASuggestion() {
    assertEquals(2, run("serve", "-D", "minikafka.prot=1"));
    assertTrue(said().contains("(did you mean minikafka.port?)"), this::said);
  }

  @Test
  void allProblemsAreReportedInOneLine() {
    assertEquals(2, run("serve", "--flush", "sometimes", "-P", "minikafka.log.size=3"));
    assertEquals(
        "minikafka serve: --flush is \"sometimes\", must be one of commit, interval, none; "
            + "minikafka.log.size is not a known setting\n",
        said());
  }

  @Test
  void registeredNamesMatchTheCommandsOwn() {
    Commands.ALL.forEach(command ->
        assertEquals(
            Set.of(command.name()), new CommandLine(command.type()).getCommandSpec().names()));
  }

  @Test
  void onlyTheNamedCommandIsBuilt() {
    assertEquals(Set.of("topic"), treeOf("topic", "list").getSubcommands().keySet());
    assertTrue(treeOf("--help").getSubcommands().size() > Commands.ALL.size());
    assertTrue(treeOf("completion", "bash").getSubcommands().size() > Commands.ALL.size());
  }

  @Test
  void coloursAreOffByDefault() {
    run("--help");
    assertFalse(out.toString().contains("\u001b["), out::toString);
  }

  private int run(String... args) {
    return CommandTree.execute(
        args, new PrintWriter(out, true), new PrintWriter(err, true), Ansi.OFF);
  }

  private CommandLine treeOf(String... args) {
    return CommandTree.of(args, new PrintWriter(out, true), new PrintWriter(err, true), Ansi.OFF);
  }

  private String said() {
    return err.toString();
  }
}
