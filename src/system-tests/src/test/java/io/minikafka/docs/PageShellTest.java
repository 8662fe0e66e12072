package io.minikafka.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PageShellTest {
  @TempDir Path dir;

  @Test
  void aPageStopsItsOwnJobByItsProcessId() throws Exception {
    try (PageShell shell = shell()) {
      shell.run("sleep 3600 & own=$!");
      assertEquals("137", shell.run("kill -9 $own; wait $own; echo $?"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "kill -9 %1; wait %1, stopped another job",
    "kill -9 $(jobs -p); wait, stopped another job",
    "kill -9 $(jobs -p); exit, ended the reader's shell"
  })
  void aLineThatHarmsTheReadersSessionFails(String line, String reason) throws Exception {
    try (PageShell shell = shell()) {
      shell.run("sleep 3600 &");
      AssertionError failure = assertThrows(AssertionError.class, () -> shell.run(line));
      assertTrue(failure.toString().contains(reason), failure::toString);
    }
  }

  private PageShell shell() throws Exception {
    return new PageShell(dir, 0, 0, Map.of()).withOtherJob();
  }
}
