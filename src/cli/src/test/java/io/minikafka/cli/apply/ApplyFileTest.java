package io.minikafka.cli.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is found before a broker is called. */
class ApplyFileTest {
  @TempDir Path dir;

  /** A slash stands for a line break. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ---/# nothing | is empty
          topics: | line 1: topics must be a list
          topic: [] | line 1: unknown key 'topic'
          apiVersion: v1/kind: KafkaTopic | (KafkaTopic), which apply does not read; write a topic as: topics: [{name:
          topics: []/topics: [] | line 2: 'topics' is given twice
          topics:/- name: a/---/topics:/- name: a | line 5: 'a' is given twice, first on line 2
          topics:/- name: a/  partitions: 010 | line 3: partitions is '010'
          topics:/- name: a/  partitions: 1e3 | line 3: partitions is '1e3'
          topics:/- partitions: 1 | line 2: an item of topics needs the key 'name'
          topics:/\t- name: a | line 2: invalid YAML: found a tab
          topics:/- name: a\7b | line 2: YAML does not allow
          topics:/- name: !env a | line 2: name has a YAML tag
          topics:/- &a {<<: *a} | line 2: << refers to itself
          topics:/- {name: a, config: {cleanup.policy: compact,delete}} | line 2: delete has no value
          topics:/- {name: a, config: {retention.ms: 1, Retention.ms: 2}} | line 2: 'retention.ms' is given twice
          acls:/- topic: * | line 2: invalid YAML: unknown alias
          acls:/- {principal: a, topic: t, operations: read, deny: yes} | line 2: deny is 'yes'
          acls:/- {principal: a, topic: t, group: g} | line 2: give only one of
          quotas:/- {user: a, produce: 0} | line 2: produce is '0'
          users:/- {name: a, password: hunter2} | line 2: unknown key 'password'
          users:/- {name: a, password:hunter2} | line 2: unknown key 'password
          users:/- {name: a, password: *hunter2} | line 2: invalid YAML
          users:/- {name: a, password: "hunter2} | line 2: invalid YAML
          """)
  void errorNamesTheLineAndNoPassword(String text, String expected) throws IOException {
    var command = new ApplyCommand();
    command.file = Files.writeString(dir.resolve("f.yaml"), text.replace('/', '\n'));
    String message = assertThrows(IOException.class, command::call).getMessage();
    assertTrue(message.contains(expected), message);
    assertFalse(message.contains("hunter2"), message);
  }

  @Test
  void exportedNamesAreReadAsTheyWere() throws IOException {
    for (String name :
        List.of(
            "no",
            "null",
            "~",
            "",
            "010",
            "*",
            "a: b #c",
            " x\n",
            "\"\\",
            "${A}",
            "é😀".repeat(2000))) {
      String text =
          String.join("\n", YamlOutput.lines(Map.of("groups", List.of(Map.of("name", name)))));
      assertTrue(text.endsWith("\""), text);
      assertEquals(
          name,
          YamlValue.documents("f", text)
              .getFirst()
              .get("groups")
              .items()
              .getFirst()
              .get("name")
              .text());
    }
  }
}
