package io.minikafka.bench.load;

import io.minikafka.client.ClientSettings;
import io.minikafka.client.Credentials;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Holds idle connections in a child process, so that they cost the measuring process nothing. The
 * child reads one command per line. It exits when its input ends, which also happens if this
 * process is killed. Not thread-safe.
 */
public final class IdleProcess implements AutoCloseable {
  private static final String OPEN = "open ";
  private static final String CLOSE = "close";
  private static final int STOP_LIMIT_S = 10;

  private final Process process;
  private final PrintWriter toChild;
  private final BufferedReader fromChild;

  private IdleProcess(Process process) {
    this.process = process;
    this.toChild = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
    this.fromChild = process.inputReader(StandardCharsets.UTF_8);
  }

  /**
   * @param words the command line that starts {@link #run} in a new process, without the broker's
   *     address
   */
  public static IdleProcess start(List<String> words, ClientSettings client) throws IOException {
    List<String> all = new ArrayList<>(words);
    all.add(client.server().toString());
    ProcessBuilder builder = new ProcessBuilder(all).redirectError(ProcessBuilder.Redirect.INHERIT);
    Map<String, String> environment = builder.environment();
    environment.remove("MINIKAFKA_PASSWORD_FILE");
    environment.remove("MINIKAFKA_TOKEN_FILE");
    environment.put(
        "MINIKAFKA_TOKEN",
        client.credentials().flatMap(Credentials::token).map(Supplier::get).orElse(""));
    environment.put("MINIKAFKA_USER", client.credentials().map(Credentials::user).orElse(""));
    environment.put(
        "MINIKAFKA_PASSWORD", client.credentials().map(Credentials::password).orElse(""));
    environment.put(
        "MINIKAFKA_SASL_MECHANISM", client.credentials().map(Credentials::mechanism).orElse(""));
    return new IdleProcess(builder.start());
  }

  public void open(int count) throws IOException {
    call(OPEN + count);
  }

  public void closeAll() throws IOException {
    call(CLOSE);
  }

  private void call(String line) throws IOException {
    toChild.println(line);
    String response = fromChild.readLine();
    if (!line.equals(response)) {
      throw new IOException(response == null ? "the idle-connection process exited" : response);
    }
  }

  @Override
  public void close() {
    toChild.close();
    try {
      if (!process.waitFor(STOP_LIMIT_S, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }

  /**
   * The main loop of the child process. It echoes each command after running it, or responds with
   * the error message.
   */
  public static void run(ClientSettings client, BufferedReader lines, PrintWriter responses)
      throws IOException {
    try (IdleConnections connections = new IdleConnections(client)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        try {
          if (line.startsWith(OPEN)) {
            connections.open(Integer.parseInt(line.substring(OPEN.length())));
          } else if (line.equals(CLOSE)) {
            connections.close();
          } else {
            throw new IOException("unknown command: " + line);
          }
          responses.println(line);
        } catch (IOException e) {
          responses.println(String.valueOf(e.getMessage()));
        }
        responses.flush();
      }
    }
  }
}
