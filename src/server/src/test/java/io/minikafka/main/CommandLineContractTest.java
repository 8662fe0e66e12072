package io.minikafka.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.suite.Extended;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** What docs/reference/command-line.md promises of every command, whatever it does. */
@Extended
class CommandLineContractTest {
  /** Nobody listens there. */
  private static final String NOWHERE = "127.0.0.1:1";

  /** A right line for each command that asks a broker. */
  private static final List<String> RIGHT_LINES =
      List.of(
          "topic create t",
          "topic list",
          "topic describe t",
          "topic alter t --partitions 2",
          "topic delete-records t 0 --before 5",
          "topic points",
          "topic restore t --at 2h --as old",
          "topic delete t --yes",
          "group list",
          "group list --topic t",
          "group describe g",
          "group reset g --to-latest --yes",
          "group undo g --yes",
          "group jobs g",
          "group pause g",
          "group resume g",
          "group purge g --yes",
          "group dead-letters g",
          "group redrive g --yes",
          "group configs g",
          "group alter g --config a=1",
          "group delete-offsets g --topic t --yes",
          "group delete g --yes",
          "lag",
          "log segments t 0",
          "log verify",
          "log repair t 0 --skip 1 --yes",
          "log tail t 0",
          "log append t --value x",
          "log flush",
          // Without its file it would read, and close, the standard input of the tests.
          "produce t --file pom.xml",
          "consume t",
          "search t x --key k --header h=v --from 1h --until 5m --max-scan 1GB --max-time 5",
          "offsets t",
          "import --from 127.0.0.1:1",
          "user create a --new-password-file src/test-data/password.txt",
          "user set-password a --new-password-file src/test-data/password.txt",
          "user delete a --yes",
          "user list",
          "user set-groups a --none",
          "quota set a --produce 1000 --fetch 1MiB/s",
          "quota delete --default",
          "quota list",
          "schema list",
          "schema register s pom.xml",
          "schema check s pom.xml",
          "schema describe s",
          "schema get s 1",
          "schema configs",
          "schema alter s --mode readonly",
          "schema delete s --yes",
          "schedule list",
          "schedule jobs s --key a --until +1h --max 5",
          "schedule cancel s a",
          "schedule run s --key a --exact --yes",
          "schedule pause s",
          "schedule resume s",
          "transaction list --open",
          "transaction describe a",
          "transaction abort a --yes",
          "acl create a --producer --topic t",
          "acl delete a --all",
          "acl list",
          "acl explain a --operation read --topic t",
          "audit --since 1h --by a --topic t --action topic --limit 5",
          "apply -f src/test-data/apply/resources.yaml",
          "export",
          "backup create target/unreachable.backup",
          "broker info",
          "broker resume-retention",
          "bucket status",
          "bucket points",
          "bucket erase-history",
          "bucket accept-loss",
          "bucket claim",
          "doctor",
          "upgrade status",
          "upgrade finalize",
          "cluster status",
          "cluster decommission s4",
          "cluster delete staging --yes",
          "connections list",
          "connections close 1");

  /** Words on the command line that are wrong, whatever the broker says. */
  static final List<String> WRONG_LINES =
      List.of(
          "",
          "topic",
          "group lst",
          "backup create -",
          "backup restore x",
          "help srve",
          "topic help craete",
          "topic create",
          "topic create t --partitions 0",
          "topic create t --partitions 10001",
          "topic create t --partitions x",
          "topic create a+b",
          "topic create ..",
          "topic create __consumer_offsets",
          "topic create t --config segment.bytes",
          "topic create t u",
          "topic alter t",
          "topic alter t --partitions 10001",
          "topic alter t --partitions 2 --config a=b",
          "topic restore",
          "topic restore t --at soon",
          "topic delete-records t 0",
          "topic delete-records t --before 5",
          "topic delete-records t -1 --before 5",
          "topic delete-records t 0 --before -2",
          "group describe",
          "group describe g --all-groups",
          "group describe g --state dead",
          "group list --state dead",
          "group reset g",
          "group reset g --to-latest --to-earliest",
          "group reset g --to-current --to-latest",
          "group reset g --to-offset -1",
          "group reset g --to-offset 99999999999999999999",
          "group reset g --to-time 2026-01-31T12:00:00",
          "group reset g --by-duration 1w",
          "group reset g --shift-by much",
          "group reset g --to-latest --topic t:x",
          "group delete-offsets g",
          "group alter g",
          "lag g --all-groups",
          "lag --interval 1s",
          "lag --watch --interval 2h",
          "lag --watch --interval soon",
          "log segments t",
          "log segments t x",
          "log verify t -1",
          "log flush t 0 0",
          "log repair t 0",
          "log repair t 0 --skip 1 --cut 1",
          "log repair t 0 --skip -1",
          "log tail t 0 --from yesterday",
          "log tail t 0 --max 0",
          "log tail t 0 --max 1000001",
          "log append t",
          "log append t x --value y",
          "log append t --value x --header y",
          "log append t --value x --durability much",
          "produce t --durability much",
          "produce t --partition -1",
          "produce t --batch 0",
          "produce t --batch 1000001",
          "produce t --linger-ms -1",
          "produce t --linger-ms 86400001",
          "consume t --group=",
          "produce t --header x",
          "consume",
          "consume t --from yesterday",
          "consume t --max 0",
          "consume t --format %q",
          "consume t --partition -1",
          "consume t --raw --format %v",
          "consume --pattern ( --group g",
          "search",
          "search t xyz --hex",
          "search t --follow --newest-first",
          "search t --max-scan lots",
          "search t --resume 0:x",
          "offsets t x",
          "offsets t --time yesterday",
          "cluster decommission",
          "cluster delete",
          "connections close x",
          "connections close 0",
          "user create a",
          "audit --limit 0",
          "audit --since yesterday",
          "quota set a",
          "quota set a --fetch 0",
          "quota delete",
          "schema delete s 0",
          "schema alter s",
          "schema alter --mode readonly",
          "schema check s f --reference a=",
          "schema register s f --type xml",
          "import --from-registry http://a:b@127.0.0.1:1",
          "acl create a --topic t",
          "acl create a --consumer --group g",
          "acl delete a --all --topic t",
          "import",
          "import --from nowhere",
          "import --from 127.0.0.1:1 --exclude (",
          "import --from 127.0.0.1:1 --follow --verify",
          "completion fish",
          "bench produce --flush sometimes",
          "bench consume --client other",
          "bench produce --reps 0",
          "serve --http-port x",
          "serve -D foo",
          "bench produce -D foo",
          "topic list --output xml",
          "topic list --timeout 0",
          "topic list --timeout soon",
          "topic list --admin nowhere",
          "consume t --broker nowhere");

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private CommandLine tree() {
    return CommandTree.whole(new PrintWriter(out, true), new PrintWriter(err, true), Ansi.OFF);
  }

  private int run(String line) {
    String[] words = line.isEmpty() ? new String[0] : line.split(" ");
    return CommandTree.execute(
        words, new PrintWriter(out, true), new PrintWriter(err, true), Ansi.OFF);
  }

  static Stream<String> commands() {
    List<CommandSpec> leaves = new ArrayList<>();
    CommandSpec root =
        CommandTree.whole(new PrintWriter(System.out), new PrintWriter(System.err), Ansi.OFF)
            .getCommandSpec();
    collect(root, leaves);
    return leaves.stream().map(leaf -> leaf.qualifiedName().replaceFirst("minikafka ", ""));
  }

  private static void collect(CommandSpec spec, List<CommandSpec> leaves) {
    if (spec.usageMessage().hidden()) {
      // Of the build, and not of users.
      return;
    }
    if (spec.subcommands().isEmpty()) {
      leaves.add(spec);
    }
    spec.subcommands().values().forEach(command -> collect(command.getCommandSpec(), leaves));
  }

  @ParameterizedTest
  @MethodSource("commands")
  void helpOfEachCommandHasAnExampleOfIt(String command) {
    assertEquals(0, run(command + " --help"));
    List<String> lines = out.toString().lines().map(String::strip).toList();
    assertTrue(lines.contains("Examples:"), out::toString);
    List<String> examples = lines.subList(lines.indexOf("Examples:"), lines.size());
    assertTrue(
        examples.stream().anyMatch(line -> line.contains("minikafka " + command)), out::toString);
  }

  @ParameterizedTest
  @MethodSource("commands")
  void unknownOptionIsAUsageErrorOfEachCommand(String command) {
    assertEquals(2, run(command + " --no-such-option"));
    assertOneLine(command);
  }

  @ParameterizedTest
  @FieldSource("WRONG_LINES")
  void usageErrorIsOneLineWithCode2(String line) {
    assertEquals(2, run(line));
    assertOneLine("");
    assertEquals("", out.toString());
  }

  @ParameterizedTest
  @FieldSource("WRONG_LINES")
  void usageErrorInJsonIsAnObjectWithItsReason(String line) {
    assertEquals(2, run((line + " --output json").strip()));
    JsonObject error = new JsonObject(err.toString());
    assertTrue(error.getString("command").startsWith("minikafka"), error::encode);
    assertEquals("WRONG_USAGE", error.getString("reason"));
    assertFalse(error.getString("error").isEmpty());
  }

  @ParameterizedTest
  @FieldSource("RIGHT_LINES")
  void unreachableBrokerIsAFailureWithCode1(String line) {
    assertEquals(1, run(line + nowhere(line)));
    assertTrue(err.toString().contains("cannot connect to " + NOWHERE), err::toString);
  }

  @ParameterizedTest
  @FieldSource("RIGHT_LINES")
  void unreachableBrokerInJsonHasItsReason(String line) {
    assertEquals(1, run(line + nowhere(line) + " --output json"));
    JsonObject error = new JsonObject(err.toString());
    assertEquals("NO_CONNECTION", error.getString("reason"));
    boolean overGrpc = nowhere(line).contains("--admin");
    assertEquals(overGrpc ? "UNAVAILABLE" : null, error.getString("code"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10_001})
  void partitionCountOutOfRangeIsRefusedWithTheRangeInTheHelp(int partitions) {
    assertEquals(2, run("topic create t --partitions " + partitions));
    assertTrue(err.toString().contains(" from 1 to 10000"), err::toString);
    assertEquals(0, run("topic create --help"));
    assertTrue(out.toString().contains(" 1 to 10000 "), out::toString);
  }

  @ParameterizedTest
  @CsvSource({
    "produce t --batch 0,          --batch,     from 1 to 1000000",
    "produce t --batch 1000001,    --batch,     from 1 to 1000000",
    "produce t --linger-ms -1,     --linger-ms, from 0 to 86400000",
    "produce t --linger-ms 86400001, --linger-ms, from 0 to 86400000"
  })
  void batchOptionOutOfRangeIsRefusedByNameWithTheRangeInTheHelp(
      String line, String option, String bounds) {
    assertEquals(2, run(line));
    assertTrue(err.toString().startsWith("minikafka produce: " + option + ": "), err::toString);
    assertTrue(err.toString().contains(bounds), err::toString);
    assertEquals(0, run("produce --help"));
    assertTrue(
        out.toString().replaceAll("\\s+", " ").contains(bounds.replaceFirst("from ", ", ")),
        out::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--batch 1", "--batch 1000000", "--linger-ms 0", "--linger-ms 86400000"})
  void batchOptionsAtTheirLimitsAreAcceptedByTheClient(String option) {
    String line = "produce t --file pom.xml " + option;
    assertEquals(1, run(line + nowhere(line)));
    assertTrue(err.toString().contains("cannot connect to "), err::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"serve", "bench produce"})
  void settingWithoutAValueIsRefusedInOneSentence(String command) {
    assertEquals(2, run(command + " -D foo"));
    assertEquals(
        "minikafka %s: -D is 'foo', must be NAME=VALUE (see --help)\n".formatted(command),
        err.toString());
  }

  @Test
  void groupNameThatIsTooLongIsRefusedWithItsOption() {
    assertEquals(2, run("consume t --group " + "g".repeat(201)));
    assertTrue(
        err.toString().contains(": --group has 201 characters, must be 1 to 200"), err::toString);
  }

  @Test
  void everyCommandThatCallsABrokerHasAValidLineInThisTest() {
    Set<String> missing = new TreeSet<>(commands().toList());
    missing.removeIf(command -> RIGHT_LINES.stream().anyMatch(line -> line.startsWith(command)));
    missing.removeIf(command -> command.startsWith("bench "));
    assertEquals(
        Set.of(
            "backup restore",
            "backup verify",
            "bucket test",
            "completion",
            "log check",
            "log dump",
            "serve",
            "storage"),
        missing);
  }

  @Test
  void choicesAreCompletedAsTheyAreWritten() {
    collectChoices(tree().getCommandSpec())
        .forEach(choice -> assertEquals(choice.toLowerCase(Locale.ROOT), choice));
  }

  private static List<String> collectChoices(CommandSpec spec) {
    List<String> choices = new ArrayList<>();
    for (ArgSpec arg : spec.args()) {
      if (arg.completionCandidates() != null) {
        arg.completionCandidates().forEach(choices::add);
      }
    }
    spec.subcommands()
        .values()
        .forEach(command -> choices.addAll(collectChoices(command.getCommandSpec())));
    return choices;
  }

  private static String nowhere(String line) {
    boolean dataPort = line.matches("(produce|consume|offsets|import) .*");
    // Data port commands retry until the timeout; gRPC commands fail at the first refusal.
    return dataPort ? " --broker " + NOWHERE + " --timeout 1" : " --admin " + NOWHERE;
  }

  private void assertOneLine(String command) {
    String said = err.toString();
    assertEquals(1, said.lines().count(), said);
    assertTrue(said.startsWith(("minikafka " + command).strip()), said);
    for (String inside :
        Arrays.asList(
            "java.", "Exception", "converter", "positional", "index", "(case-", "Error:")) {
      boolean ofUsers = inside.equals("index") && said.contains("of the format");
      boolean ofPattern = inside.equals("index") && said.contains("--pattern");
      boolean ofName = inside.equals("index") && said.contains("topic name");
      assertTrue(ofUsers || ofPattern || ofName || !said.contains(inside), said);
    }
  }
}
