package io.minikafka.docs;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.slf4j.Logger;

/** Sets up a directory as the reader of a page does: its programs, the clients and the jars. */
final class PagePrograms {
  /** The broker's address in the manual. */
  static final String ADDRESS = "localhost:9092";

  /** The sentence that names a file, and the next code block. */
  private static final Pattern SAVED =
      Pattern.compile("[Ss]ave this as `([\\w.]+)`.*?```\\w+\n(.*?)```", Pattern.DOTALL);

  private PagePrograms() {}

  /** The programs connect to {@code address} instead of {@link #ADDRESS}. */
  static void save(String page, Path directory, String address) throws IOException {
    for (MatchResult program : SAVED.matcher(page).results().toList()) {
      Files.writeString(
          directory.resolve(program.group(1)), program.group(2).replace(ADDRESS, address));
    }
    for (String client : List.of("minikafka.mjs", "minikafka.py")) {
      Files.copy(Path.of("src/clients", client), directory.resolve(client));
    }
    Path source = Files.createDirectory(directory.resolve("src"));
    Files.createSymbolicLink(source.resolve("clients"), Path.of("src/clients").toAbsolutePath());
    Path libs = Files.createDirectory(directory.resolve("libs"));
    for (Path jar : List.of(jarOf(KafkaProducer.class), jarOf(Logger.class))) {
      Files.createSymbolicLink(libs.resolve(jar.getFileName()), jar);
    }
  }

  static Path jarOf(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
  }
}
