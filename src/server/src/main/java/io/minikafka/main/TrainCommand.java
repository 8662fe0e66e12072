package io.minikafka.main;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Runs many commands in one Java, so that one recording of Java's (an AOT cache) knows them all;
 * {@code minikafka-train} uses it. What the commands print is thrown away; the first that fails
 * ends it.
 */
@Command(name = "train", hidden = true, description = "Run the commands in a file, one per line.")
final class TrainCommand implements Callable<Integer> {
  @Parameters(paramLabel = "FILE", description = "File of commands with space-separated arguments.")
  Path file = Path.of("");

  @Option(
      names = "--get",
      paramLabel = "URL",
      description = "Also request this URL, as a health probe would.")
  List<URI> asked = List.of();

  @Option(
      names = "--kafka",
      paramLabel = "HOST:PORT",
      description = "Also send Kafka traffic to this broker.")
  String kafka = "";

  @Option(
      names = "--jobs",
      paramLabel = "URL",
      description = "Also send and work off jobs at this HTTP port.")
  String jobs = "";

  @Spec CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, InterruptedException, ExecutionException {
    for (String line : Files.readAllLines(file)) {
      int code = run(line.split(" "));
      if (code != CommandLine.ExitCode.OK) {
        throw new IOException("exit code " + code + ": " + line);
      }
    }
    if (!kafka.isEmpty()) {
      KafkaTraining.run(kafka);
    }
    if (!jobs.isEmpty()) {
      JobTraining.run(URI.create(jobs));
    }
    for (URI each : asked) {
      try (InputStream answer = each.toURL().openStream()) {
        answer.transferTo(OutputStream.nullOutputStream());
      }
    }
    return CommandLine.ExitCode.OK;
  }

  private int run(String[] words) {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    PrintWriter err = spec.commandLine().getErr();
    return CommandTree.execute(words, nowhere, err, Ansi.OFF);
  }
}
