package io.minikafka.bench.output;

import io.minikafka.bench.model.Row;
import io.minikafka.text.TextInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Appends each row to both {@code rows.csv} and {@code rows.jsonl}, after the rows of any earlier
 * runs. The operating system has the row when {@link #write} returns, so a killed run keeps
 * everything that it has measured. Not thread-safe.
 */
public final class RowFile {
  private static final String CSV = "rows.csv";
  private static final String JSON = "rows.jsonl";

  private final Path directory;

  private RowFile(Path directory) {
    this.directory = directory;
  }

  /**
   * Opens the files, and creates the directory if necessary.
   *
   * @throws IOException if an I/O operation fails, or the existing rows have different columns
   */
  public static RowFile open(Path directory) throws IOException {
    Files.createDirectories(directory);
    Path path = directory.resolve(CSV);
    String existing = Files.exists(path) ? Files.readString(path) : "";
    if (existing.isEmpty()) {
      append(path, RowFormat.csvHead());
    } else if (!existing.lines().findFirst().orElseThrow().equals(RowFormat.csvHead())) {
      throw new IOException(path + " has different columns; choose another directory with --out");
    }
    terminateLastLine(path);
    terminateLastLine(directory.resolve(JSON));
    return new RowFile(directory);
  }

  public void write(Row row) throws IOException {
    append(directory.resolve(CSV), RowFormat.csv(row));
    append(directory.resolve(JSON), RowFormat.json(row));
  }

  /** Reads the rows in a directory. It skips any line that a killed run left incomplete. */
  public static List<Row> read(Path directory) throws IOException {
    Path path = directory.resolve(CSV);
    List<String> lines;
    try {
      lines = TextInput.read(path).lines().toList();
    } catch (NoSuchFileException e) {
      throw new IOException("no rows: cannot find " + path, e);
    }
    List<Row> rows = new ArrayList<>();
    if (!lines.isEmpty()) {
      List<String> head = RowFormat.cells(lines.getFirst());
      for (String line : lines.subList(1, lines.size())) {
        if (RowFormat.cells(line).size() == head.size()) {
          rows.add(RowFormat.parse(head, line));
        }
      }
    }
    return rows;
  }

  /** A killed run may have left a partial line. */
  private static void terminateLastLine(Path file) throws IOException {
    String text = Files.exists(file) ? Files.readString(file) : "";
    if (!text.isEmpty() && !text.endsWith("\n")) {
      append(file, "");
    }
  }

  private static void append(Path file, String line) throws IOException {
    Files.writeString(file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }
}
