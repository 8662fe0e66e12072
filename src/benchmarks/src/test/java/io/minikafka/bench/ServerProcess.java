package io.minikafka.bench;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A member of a cluster, run as one process after another. All of them append to one log. */
final class ServerProcess {
  enum Signal {
    KILL,
    TERM,
    STOP
  }

  private static final int TIMEOUT_MINUTES = 2;

  private final ProcessBuilder command;
  private final Path log;
  private volatile Process process;
  private int logStart;

  /** Starts the first process and does not wait for it. */
  ServerProcess(ProcessBuilder command, Path log) throws IOException {
    this.command =
        command
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    this.log = Files.writeString(log, "");
    this.process = command.start();
  }

  void restart() throws IOException {
    kill();
    logStart = (int) Files.size(log);
    process = command.start();
  }

  long pid() {
    return process.pid();
  }

  /** Whether the current process has printed the text. */
  boolean hasPrinted(String text) throws IOException {
    // Latin-1 cannot fail on a character that is only half written.
    return Files.readString(log, ISO_8859_1).indexOf(text, logStart) >= 0;
  }

  void awaitOutput(String text) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + MINUTES.toNanos(TIMEOUT_MINUTES);
    while (!hasPrinted(text)) {
      if (process.waitFor(100, MILLISECONDS) || System.nanoTime() - deadline > 0) {
        throw new IOException("'%s' did not appear in %s".formatted(text, log));
      }
    }
  }

  /** Returns when the process has stopped serving. */
  void signal(Signal signal) throws IOException, InterruptedException {
    send(signal.name());
    if (signal != Signal.STOP && !process.waitFor(TIMEOUT_MINUTES, MINUTES)) {
      throw new IOException("the server did not exit; see " + log);
    }
  }

  /** Undoes {@link Signal#STOP}. */
  void resume() throws IOException, InterruptedException {
    send("CONT");
  }

  private void send(String signal) throws IOException, InterruptedException {
    if (new ProcessBuilder("kill", "-" + signal, "" + pid()).start().waitFor() != 0) {
      throw new IOException("the server has already exited; see " + log);
    }
  }

  void kill() {
    process.destroyForcibly().onExit().join();
  }
}
