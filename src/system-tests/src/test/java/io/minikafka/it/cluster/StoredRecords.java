package io.minikafka.it.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds and corrupts records in a storage node's entry logs, also while it runs. Entries arrive
 * there after {@code -Dbookie.flushInterval}.
 */
public final class StoredRecords {
  private record Place(Path file, int position) {}

  private StoredRecords() {}

  public static boolean contain(Node node, byte[] text) throws IOException {
    return !find(node, text).isEmpty();
  }

  /** Changes one byte in every occurrence of the text, and returns how many there were. */
  public static int flip(Node node, byte[] text) throws IOException {
    List<Place> places = find(node, text);
    for (Place place : places) {
      try (RandomAccessFile file = new RandomAccessFile(place.file.toFile(), "rw")) {
        file.seek(place.position);
        file.write(text[0] ^ 1);
      }
    }
    return places.size();
  }

  private static List<Place> find(Node node, byte[] text) throws IOException {
    String wanted = new String(text, ISO_8859_1);
    List<Place> places = new ArrayList<>();
    try (Stream<Path> files = Files.list(node.dataDir().resolve("ledgers/current"))) {
      for (Path file : files.filter(path -> path.toString().endsWith(".log")).toList()) {
        String content = content(file);
        for (int at = content.indexOf(wanted); at >= 0; at = content.indexOf(wanted, at + 1)) {
          places.add(new Place(file, at));
        }
      }
    }
    return places;
  }

  /** Empty if the bookie has deleted the file meanwhile. */
  private static String content(Path file) throws IOException {
    try {
      return Files.readString(file, ISO_8859_1);
    } catch (NoSuchFileException _) {
      return "";
    }
  }
}
