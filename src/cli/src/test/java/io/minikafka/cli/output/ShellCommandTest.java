package io.minikafka.cli.output;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ShellCommandTest {
  private static String reset(String group, String topic) {
    return new ShellCommand("reset", group).option("--topic", topic).flag("--yes").toString();
  }

  @Test
  void ordinaryNamesAreUnchanged() {
    assertEquals("reset a.b_c-d --topic t:0 --yes", reset("a.b_c-d", "t:0"));
  }

  @Test
  void shellSyntaxIsQuoted() {
    assertEquals("reset 'a'\\''b'\\\\'$(c)' --topic '' --yes", reset("a'b\\$(c)", ""));
    assertEquals("reset $'a\\x0a\\x27' --topic '~' --yes", reset("a\n'", "~"));
  }

  @Test
  void aNameIsNeverReadAsAnOptionOrAFile() {
    assertEquals("reset --topic=-t:0 --yes -- '-g h'", reset("-g h", "-t:0"));
    assertEquals("reset @@g --topic t --yes", reset("@g", "t"));
  }
}
