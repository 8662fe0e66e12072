package io.minikafka.main;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.cli.option.ConsentOption;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/**
 * Without a terminal, whatever deletes records or removes access needs {@code --yes}. Every command
 * must be listed here with its decision. {@code ConfirmationIT} checks the refusals.
 */
class ConsentRuleTest {
  enum Decision {
    /** It deletes data, removes access or cannot be undone. */
    NEEDS_YES,
    /** It needs {@code --yes} only if this use of it deletes records or removes access. */
    NEEDS_YES_FOR_A_LOSS,
    /** It prompts on a terminal, and a script needs no {@code --yes}. */
    ONLY_PROMPTS,
    /** It changes something, but deletes no existing records and removes no access. */
    HARMLESS,
    READ_ONLY
  }

  record Row(Decision decision, List<String> commands) {
    Row(Decision decision, String commands) {
      this(decision, List.of(commands.split(", ")));
    }
  }

  private static final List<Row> TABLE =
      List.of(
          new Row(Decision.NEEDS_YES, "topic delete, log repair, transaction abort, schema delete"),
          new Row(Decision.NEEDS_YES, "group reset, group undo, group redrive"),
          new Row(Decision.NEEDS_YES, "group delete, group delete-offsets, group purge"),
          new Row(Decision.NEEDS_YES, "user delete, acl delete"),
          new Row(Decision.NEEDS_YES, "broker resume-retention, upgrade finalize, cluster delete"),
          new Row(Decision.NEEDS_YES, "bucket erase-history, bucket accept-loss, bucket claim"),
          new Row(Decision.NEEDS_YES_FOR_A_LOSS, "topic alter, topic delete-records"),
          new Row(Decision.NEEDS_YES_FOR_A_LOSS, "acl create, user set-groups, user set-password"),
          // They need it for conditions, but not for jobs that are named by their keys.
          new Row(Decision.NEEDS_YES_FOR_A_LOSS, "schedule cancel, schedule run"),
          // Its prune options and --allow-data-loss are its consent.
          new Row(Decision.ONLY_PROMPTS, "apply"),
          // It lifts a limit.
          new Row(Decision.ONLY_PROMPTS, "quota delete"),
          // A start holds the deletions that a lowered default causes.
          new Row(Decision.HARMLESS, "serve, storage"),
          new Row(Decision.HARMLESS, "produce, consume, log append, log flush, import"),
          new Row(Decision.HARMLESS, "topic create, group alter, schema register, schema alter"),
          new Row(Decision.HARMLESS, "user create, quota set, schedule pause, schedule resume"),
          new Row(Decision.HARMLESS, "group pause, group resume"),
          // These never overwrite: a topic is renamed, and a file or directory is refused.
          new Row(Decision.HARMLESS, "topic restore, backup create, backup restore"),
          // It replaces the node's copies first.
          new Row(Decision.HARMLESS, "cluster decommission"),
          // The client can reconnect.
          new Row(Decision.HARMLESS, "connections close"),
          // It rewrites bad copies in a cluster.
          new Row(Decision.HARMLESS, "log verify"),
          // These delete only what they have created.
          new Row(Decision.HARMLESS, "bucket test, bench all, bench floor, bench start"),
          new Row(Decision.HARMLESS, "bench produce, bench consume, bench latency, bench flush"),
          new Row(Decision.HARMLESS, "bench scaling, bench partitions, bench idle, bench tail"),
          new Row(Decision.READ_ONLY, "search, offsets, lag, export, doctor, audit, completion"),
          new Row(Decision.READ_ONLY, "topic list, topic describe, topic points"),
          new Row(Decision.READ_ONLY, "group list, group describe, group configs, group jobs"),
          new Row(Decision.READ_ONLY, "group dead-letters, transaction list, transaction describe"),
          new Row(Decision.READ_ONLY, "schema list, schema describe, schema get, schema configs"),
          new Row(Decision.READ_ONLY, "schema check, log segments, log tail, log dump, log check"),
          new Row(Decision.READ_ONLY, "user list, acl list, acl explain, quota list"),
          new Row(Decision.READ_ONLY, "broker info, cluster status, upgrade status, bench report"),
          new Row(
              Decision.READ_ONLY, "connections list, backup verify, schedule list, schedule jobs"),
          new Row(Decision.READ_ONLY, "bucket status, bucket points"));

  private final CommandLine root =
      CommandTree.whole(
          new PrintWriter(Writer.nullWriter()), new PrintWriter(Writer.nullWriter()), Ansi.OFF);

  @Test
  void everyCommandHasOneDecision() {
    assertEquals(
        CommandLineContractTest.commands().sorted().toList(),
        TABLE.stream().flatMap(row -> row.commands.stream()).sorted().toList());
  }

  @ParameterizedTest
  @FieldSource("TABLE")
  void exactlyTheCommandsThatAskHaveTheSharedOption(Row row) {
    boolean asks = row.decision != Decision.HARMLESS && row.decision != Decision.READ_ONLY;
    for (String command : row.commands) {
      CommandLine found = root;
      for (String word : command.split(" ", -1)) {
        found = found.getSubcommands().get(word);
      }
      assertEquals(asks, found.getCommandSpec().findOption("--yes") != null, command);
      assertEquals(
          asks,
          found.getMixins().values().stream().anyMatch(ConsentOption.class::isInstance),
          command);
    }
  }
}
