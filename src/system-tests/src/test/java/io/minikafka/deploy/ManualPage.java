package io.minikafka.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The files that a page of the manual gives to copy. */
public final class ManualPage {
  private ManualPage() {}

  static List<String> blocks(String page, String language) throws IOException {
    return blocksIn(read(page), language);
  }

  /** The first block after a heading. */
  public static String block(String page, String heading, String language) throws IOException {
    String text = read(page);
    int start = text.indexOf("# " + heading + "\n");
    if (start < 0) {
      throw new IllegalArgumentException(page + " has no heading " + heading);
    }
    return blocksIn(text.substring(start), language).getFirst();
  }

  private static String read(String page) throws IOException {
    return Files.readString(Path.of("docs", page + ".md"));
  }

  private static List<String> blocksIn(String text, String language) {
    return Pattern.compile("(?s)( *)```" + language + "\n(.*?) *```")
        .matcher(text)
        .results()
        .map(block -> block.group(2).indent(-block.group(1).length()))
        .toList();
  }
}
