package io.minikafka.it;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.FreePorts;
import io.minikafka.it.Launcher.Result;
import io.minikafka.main.CommandHost;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs commands of the packaged program in a process that stays ({@link CommandHost}): by
 * themselves they would take as long as Java takes to start, many times in each test. What is about
 * processes, signals, pipes or the launcher wants {@link Launcher}.
 *
 * <p>They have an empty standard input, no terminal, and are told by their environment of a broker
 * at {@link #PORT} and {@link #HTTP_PORT}. One thread.
 */
final class WarmCommands {
  static final int PORT = FreePorts.next();
  static final int HTTP_PORT = FreePorts.next();

  /** Nothing here takes longer, except on a machine that is stuck. */
  private static final int LIMIT_S = 60;

  /** As the manifest of the program has it, which counts only for {@code -jar}. */
  private static final List<String> OPENED = List.of("java.lang", "java.nio", "jdk.internal.misc");

  private static @Nullable WarmCommands warm;

  private final Path out = temporary("out");
  private final Path err = temporary("err");
  private final Process process;
  private final Socket socket;
  private final DataOutputStream lines;
  private final DataInputStream codes;

  private WarmCommands() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      server.setSoTimeout((int) SECONDS.toMillis(LIMIT_S));
      process = start(server.getLocalPort());
      socket = server.accept();
    }
    socket.setTcpNoDelay(true);
    socket.setSoTimeout((int) SECONDS.toMillis(LIMIT_S));
    lines = new DataOutputStream(socket.getOutputStream());
    codes = new DataInputStream(socket.getInputStream());
  }

  private Process start(int port) throws IOException {
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    ProcessBuilder builder =
        new ProcessBuilder(java.toString(), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
    List<String> command = builder.command();
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("--sun-misc-unsafe-memory-access=allow");
    OPENED.forEach(name -> command.add("--add-opens=java.base/" + name + "=ALL-UNNAMED"));
    command.addAll(List.of("-cp", classPath(), CommandHost.class.getName(), "" + port));
    builder.environment().put("MINIKAFKA_BROKER", "127.0.0.1:" + PORT);
    builder.environment().put("MINIKAFKA_ADMIN", "127.0.0.1:" + HTTP_PORT);
    return builder
        .redirectInput(new File("/dev/null"))
        .redirectOutput(ProcessBuilder.Redirect.appendTo(out.toFile()))
        .redirectError(ProcessBuilder.Redirect.appendTo(err.toFile()))
        .start();
  }

  /** The packaged program, and its host behind it. */
  private static String classPath() {
    Path program = Launcher.path().resolveSibling("quarkus-app").resolve("quarkus-run.jar");
    try {
      Path tests =
          Path.of(CommandHost.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      return program + File.pathSeparator + tests;
    } catch (URISyntaxException e) {
      throw new AssertionError(e);
    }
  }

  private static Path temporary(String name) throws IOException {
    Path file = Files.createTempFile(name, ".txt");
    file.toFile().deleteOnExit();
    return file;
  }

  /** Runs a command to its end. */
  static Result run(String... words) throws IOException {
    WarmCommands present = warm;
    if (present == null) {
      present = new WarmCommands();
      warm = present;
    }
    try {
      return present.execute(words);
    } catch (IOException e) {
      present.process.destroyForcibly();
      present.socket.close();
      warm = null;
      throw new IOException(String.join(" ", words) + " has not ended in order", e);
    }
  }

  private Result execute(String... words) throws IOException {
    // The process appends: it goes on at their new end.
    Files.write(out, new byte[0]);
    Files.write(err, new byte[0]);
    lines.writeInt(words.length);
    for (String word : words) {
      lines.writeUTF(word);
    }
    return new Result(codes.readInt(), Files.readString(out), Files.readString(err));
  }
}
