package io.minikafka.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The files that docs/DEPLOYING.md gives to copy. */
final class DeployingPage {
  private DeployingPage() {}

  static List<String> blocks(String language) throws IOException {
    return Pattern.compile("(?s)```" + language + "\n(.*?)```")
        .matcher(Files.readString(Path.of("docs/DEPLOYING.md")))
        .results()
        .map(block -> block.group(1))
        .toList();
  }
}
