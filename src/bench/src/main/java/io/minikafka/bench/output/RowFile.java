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
 * The rows of a run, in {@code rows.csv} and, the same, in {@code rows.jsonl}. A row is with the
 * operating system when {@link #write} returns, so a run that is killed keeps all it has measured.
 * Rows of an earlier run in the same directory stay in front. One thread.
 */
public final class RowFile {
  private static final String CSV = "rows.csv";
  private static final String JSON = "rows.jsonl";

  private final Path directory;

  private RowFile(Path directory) {
    this.directory = directory;
  }

  /**
   * Makes the directory if need be.
   *
   * @throws IOException also if the rows that are there have other columns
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

  /**
   * The rows that are in a directory. A line that was cut off when its run was killed is passed
   * over.
   */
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
