package io.minikafka.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.text.Printable;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Shows the control characters of UTF-8 text as escapes, so that data cannot control a terminal.
 * Tabs and line ends pass, and JSON keeps its meaning. One thread.
 */
public final class EscapingOutput extends OutputStream {
  /** The first byte of U+0080 to U+00BF, which include the C1 controls. */
  private static final int C1_LEAD = 0xc2;

  private static final int NONE = -1;

  private final OutputStream out;

  /** The last byte, because its meaning can depend on the next one. */
  private int pending = NONE;

  /** Writes one field or document. */
  public interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  private EscapingOutput(OutputStream out) {
    this.out = out;
  }

  /** Writes the content with escapes if {@code terminal} is true, and otherwise unchanged. */
  public static void print(OutputStream out, boolean terminal, Content content) throws IOException {
    if (terminal) {
      var escaping = new EscapingOutput(out);
      content.writeTo(escaping);
      escaping.writePending();
    } else {
      content.writeTo(out);
    }
  }

  @Override
  public void write(int value) throws IOException {
    int next = value & 0xff;
    if (pending == C1_LEAD && next >= 0x80 && next <= 0x9f) {
      escape(next);
      pending = NONE;
      return;
    }
    if (pending != '\r' || next != '\n') {
      writePending();
    }
    pending = next;
  }

  private void writePending() throws IOException {
    if (pending < 0x80 && Character.isISOControl(pending) && pending != '\t' && pending != '\n') {
      escape(pending);
    } else if (pending != NONE) {
      out.write(pending);
    }
  }

  private void escape(int control) throws IOException {
    out.write(Printable.of(Character.toString(control)).getBytes(UTF_8));
  }
}
