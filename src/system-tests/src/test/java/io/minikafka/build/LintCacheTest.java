package io.minikafka.build;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Extended
class LintCacheTest {
  @TempDir Path dir;

  @Test
  void aSourceIsCheckedUntilItIsCleanAndAgainWhenItsInputsChange() throws IOException {
    Path used = Files.writeString(dir.resolve("Used.java"), "class Used {}");
    Path user = Files.writeString(dir.resolve("User.java"), "class User { Used used; }");
    Path other = Files.writeString(dir.resolve("Other.java"), "class Other {}");
    List<Path> all = List.of(used, user, other);
    assertEquals(all, open("flags", all).toCheck(all));

    open("flags", all).saveAllExcept(Set.of(other));
    assertEquals(List.of(other), open("flags", all).toCheck(all));

    open("flags", all).saveAllExcept(Set.of());
    assertEquals(List.of(), open("flags", all).toCheck(all));
    assertEquals(all, open("other flags", all).toCheck(all));

    Files.writeString(used, "final class Used {}");
    assertEquals(List.of(used, user), open("flags", all).toCheck(all));
  }

  private LintCache open(String configuration, List<Path> sources) throws IOException {
    return new LintCache(dir.resolve("cache"), configuration, sources);
  }
}
