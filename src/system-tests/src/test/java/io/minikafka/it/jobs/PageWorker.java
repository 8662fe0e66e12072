package io.minikafka.it.jobs;

import io.minikafka.interop.clients.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** The workers that the manual prints. */
enum PageWorker {
  PYTHON("python3", "worker.py"),
  NODE("node", "worker.mjs");

  private final String interpreter;
  private final String file;

  PageWorker(String interpreter, String file) {
    this.interpreter = interpreter;
    this.file = file;
  }

  /**
   * Saves the worker, and returns its command. Skips the test if the interpreter is missing.
   *
   * @param edit changes the source, as its reader would
   */
  ProcessBuilder save(Path dir, String url, String login, UnaryOperator<String> edit)
      throws IOException, InterruptedException {
    Program program = Program.installed(interpreter, "--version");
    String source = edit.apply(HttpPage.program(file).replace("http://localhost:8080", url));
    Path saved = Files.writeString(dir.resolve(file), source);
    var command = new ProcessBuilder(program.with(saved.toString()).command());
    command.environment().put("LOGIN", login);
    command.environment().put("PYTHONUNBUFFERED", "1");
    return command;
  }
}
