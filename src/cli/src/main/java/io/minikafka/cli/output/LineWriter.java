package io.minikafka.cli.output;

import io.minikafka.text.Printable;
import java.io.PrintWriter;

/**
 * The writer that commands print to. Clients choose names and metadata, so {@link #println(String)}
 * escapes control characters and always prints exactly one line. {@code print} does not escape: it
 * is for the program's own terminal codes.
 */
public final class LineWriter extends PrintWriter {
  public LineWriter(PrintWriter out) {
    super(out, true);
  }

  @Override
  public void println(String line) {
    super.println(Printable.of(line));
  }
}
