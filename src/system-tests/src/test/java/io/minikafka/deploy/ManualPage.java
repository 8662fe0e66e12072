package io.minikafka.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The files that a page of the manual gives to copy. */
final class ManualPage {
  private ManualPage() {}

  static List<String> blocks(String page, String language) throws IOException {
    return Pattern.compile("(?s)( *)```" + language + "\n(.*?) *```")
        .matcher(Files.readString(Path.of("docs", page + ".md")))
        .results()
        .map(block -> block.group(2).indent(-block.group(1).length()))
        .toList();
  }
}
