package io.minikafka.cli.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.admin.v1.PartitionReset;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OffsetFileTest {
  private static final String PLAN = "TOPIC  PARTITION  OLD  NEW  REPLAYED  SKIPPED  CLAMPED\n";

  @TempDir Path dir;

  private List<String> read(String text) throws IOException {
    return OffsetFile.read(Files.writeString(dir.resolve("f"), text), "g", warning -> {}).stream()
        .map(one -> "%s %d %d".formatted(one.getTopic(), one.getPartition(), one.getOffset()))
        .toList();
  }

  private String refused(String text) {
    String message = String.valueOf(assertThrows(IOException.class, () -> read(text)).getMessage());
    return message.replace(dir.resolve("f").toString(), "f");
  }

  @Test
  void linesNameTopicPartitionAndOffset() throws IOException {
    assertEquals(
        List.of("t 0 17", "a.b-c 12 0"),
        read("# saved on Monday\n\nt 0 17\n  a.b-c\t12   0  # the first\n"));
  }

  @Test
  void jsonOutputOfAResetIsReadBack() throws IOException {

    PartitionReset.Builder reset =
        PartitionReset.newBuilder().setTopic("t").setPartition(1).setOldOffset(5);
    JsonObject plan =
        ResetOutput.json(
            List.of(
                reset.clone().setNewOffset(9).addWarnings("{\"offset\": 3}").build(),
                reset.setPartition(2).clearNewOffset().build()),
            List.of("x"));
    assertEquals(List.of("t 1 9"), read(plan.toString()));
  }

  @Test
  void objectsWithAnOffsetAreFoundAtAnyDepth() throws IOException {
    assertEquals(
        List.of("t 0 7", "t 1 9223372036854775807", "u 0 3", "v 0 1"),
        read(
            """
            {"topic":"t","partition":0,"logStartOffset":0,"committedOffset":7,"lagRecords":1}
            {"topic":"t","partition":1,"committedOffset":9223372036854775807}
            {"topic":"t","partition":2,"logStartOffset":0}
            {"group":"g","offsets":[{"topic":"u","partition":0,"offset":3,"metadata":"m"}],
             "deep":{"er":[[{"topic":"v","partition":0,"newOffset":1,"oldOffset":9}]]}}
            """));
    assertEquals(List.of("t 0 1"), read("[{\"topic\":\"t\",\"partition\":0,\"offset\":1}]"));
  }

  @Test
  void offsetsMayBeQuoted() throws IOException {
    assertEquals(
        List.of("t 0 7"), read("{\"topic\":\"t\",\"partition\":0,\"committedOffset\":\"7\"}"));
  }

  @Test
  void objectWithAnInvalidOffsetOrNoPartitionIsRefused() {
    assertEquals(
        "f: newOffset of t-0 is '1.5', must be an integer of 0 or more, in plain digits",
        refused("{\"topic\":\"t\",\"partition\":0,\"newOffset\":1.5}"));
    assertEquals(
        "f: offset of t-0 is '-1', must be an integer of 0 or more, in plain digits",
        refused("{\"topic\":\"t\",\"partition\":0,\"offset\":-1}"));
    assertEquals(
        "f: partition of topic t is missing, must be an integer of 0 or more, in plain digits",
        refused("{\"topic\":\"t\",\"offset\":1}"));
  }

  @Test
  void deepNestingIsRefusedWithAMessage() {
    assertTrue(refused("[".repeat(5000)).startsWith("f"), () -> refused("[".repeat(5000)));
  }

  @Test
  void readsKafkasCommaSeparatedFormat() throws IOException {
    assertEquals(List.of("t 0 17", "u 1 0"), read("t,0,17\nu, 1, 0\n"));
  }

  @Test
  void conflictingOffsetsAreRefusedAndDuplicatesAreAccepted() throws IOException {
    assertEquals(List.of("t 0 1"), read("t 0 1\nt 0 1\n"));
    assertEquals("f has two offsets for t-0: 1 and 2", refused("t 0 1\nu 0 1\nt 0 2\n"));
  }

  @Test
  void fileWithSeveralGroupsYieldsTheOffsetsOfTheNamedGroup() throws IOException {
    String two =
        """
        {"group":"f","partitions":[{"topic":"t","partition":0,"committedOffset":1}]}
        {"group":"%s","partitions":[{"topic":"t","partition":0,"committedOffset":2}]}
        """;
    assertEquals(List.of("t 0 2"), read(two.formatted("g")));
    assertEquals("f has offsets for 2 groups, but none for 'g'", refused(two.formatted("h")));
    assertEquals(
        List.of("t 0 1"),
        read("{\"group\":\"f\",\"topic\":\"t\",\"partition\":0,\"committedOffset\":1}"),
        "who copies from another group says so with the file");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "t 0,17",
        "\t\tt 0 17",
        "t,\t0,\t17",
        "sep=;\nt;0;17,00;;\n;;;",
        "\"a#,b\",t,0,17.0",
        "Note\tTopic\tPartition ID\tNew offset\n\tt\t0\t17",
        "GROUP  TOPIC  PARTITION  CURRENT-OFFSET  LAG\ng      t      0  17  3\ng  t  1  -  -"
      })
  void detectsSeparatorsAndHeaders(String text) throws IOException {
    assertEquals(List.of("t 0 17"), read(text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"t;1;1.000", "t,1,1.2E+11", "t,1,1,234", "t,1,", "\"t,1,5", "t,4294967297,1"})
  void rejectsAmbiguousRows(String row) {
    assertEquals("f, line 2", refused("t,0,1\n" + row).substring(0, 9));
    assertEquals("f, line 2", refused("topic,partition,offset\n" + row).substring(0, 9));
  }

  @Test
  void missingFileIsReported() {
    assertThrows(
        NoSuchFileException.class,
        () -> OffsetFile.read(dir.resolve("nowhere"), "g", warning -> {}));
  }

  @Test
  void malformedOrEmptyFileIsRefusedWithItsLocation() {
    assertEquals("f, line 2: 't 0' is not 'topic partition offset'", refused("t 0 1\nt 0\n"));
    assertEquals(
        "f, line 1: offset of t-0 is '-1', must be an integer of 0 or more, in plain digits",
        refused("t 0 -1"));
    assertEquals("f contains no offsets", refused("# nothing\n"));
    assertEquals("f contains no offsets", refused("{\"topic\":\"t\"}"));
    assertEquals("f, line 2", refused("{\"topic\":\n}").substring(0, 9));
    assertEquals("f, line 1", refused("{\"topic\"").substring(0, 9));
  }

  @ParameterizedTest
  @ValueSource(strings = {"new_offset", "newOffset", "committed_offset", "committedOffset"})
  void grpcJsonOmitsPartitionZero(String field) throws IOException {
    assertEquals(
        List.of("t 0 2", "t 1 0"),
        read(
            """
            {"partitions": [
              {"topic": "t", "FIELD": "2"},
              {"topic": "t", "partition": 1, "FIELD": "0"},
              {"topic": "without-commits"}]}
            """
                .replace("FIELD", field)));
  }

  @Test
  void grpcJsonOfADeletedGroupOmitsOffsetZero() throws IOException {
    assertEquals(
        List.of("t 0 5", "t 1 0", "u 0 0"),
        read(
            """
            {"offsets": [{"topic": "t", "offset": "5"}, {"topic": "t", "partition": 1}, {"topic": "u"}]}
            """));
  }

  @Test
  void grpcJsonNamesItsGroupsInAnObject() throws IOException {
    assertEquals(
        List.of("t 0 2"),
        read(
            """
            {"groups": [
              {"group": {"name": "f"}, "partitions": [{"topic": "t", "committed_offset": "1"}]},
              {"group": {"name": "g"}, "partitions": [{"topic": "t", "committed_offset": "2"}]}]}
            """));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'partitions': [{'topic': 't', 'newOffset': 2}]}",
        "{'partitions': [{'topic': 't', 'partiton': 1, 'newOffset': '2'}]}",
        "[{'topic': 't', 'offset': '2'}]"
      })
  void otherJsonMustNameThePartition(String json) {
    assertTrue(refused(json.replace('\'', '"')).contains("partition of topic t is missing"));
  }

  @Test
  void readsThePlanTableWithItsNotes() throws IOException {
    assertEquals(
        List.of("no 0 9", "reset 1 3"),
        read(
            PLAN
                + """
                no             0    5    9         0        4  to end
                reset          1    -    3         0        0  to start # was too far back
                no-0: 12 is beyond the log end; set to 9
                the group does not exist: the reset creates it
                group g has 2 members: a, b; use --force to reset it anyway
                reset 2 partitions of group g; to revert, run: minikafka group undo g
                no changes made
                """));
  }

  @Test
  void anErrorInACommandsTableSuggestsJson() {
    String hint = "; save a command's output with --output json";
    assertTrue(refused(PLAN + "t 0 5 2 3 0 -\nt 1 5 two 3 0 -\n").matches("f, line 3.*" + hint));
    assertTrue(refused("PARTITION  START  END\n0  0  5\n").endsWith(hint));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"t,%d,1", "other,t,%d,1", "{\"topic\":\"t\",\"partition\":%d,\"offset\":1}"})
  void aResetIsLimitedTo10000Partitions(String row) throws IOException {
    String rows =
        IntStream.range(0, 10_000).mapToObj(row::formatted).collect(Collectors.joining("\n"));
    assertEquals(10_000, read(rows + "\n" + row.formatted(0)).size());
    assertEquals(
        "f has too many offsets; one reset is limited to 10000 partitions",
        refused(rows + "\n" + row.formatted(10_000)));
  }
}
