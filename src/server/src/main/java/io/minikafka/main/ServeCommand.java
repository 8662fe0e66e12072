package io.minikafka.main;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The picocli model of {@code minikafka serve}. It prints help and reports usage errors; {@link
 * ServeArguments} runs the broker.
 */
@Command(
    name = "serve",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Run the broker until SIGTERM or Ctrl-C.",
    footer = {
      "",
      "Topics can override the segment, index, retention and flush options. Sizes and "
          + "durations accept units (64MiB, 7d). See docs/reference/settings.md for all settings.",
      "Settings are also read from config/application.properties in the working directory.",
      "",
      "Examples:",
      "  minikafka serve",
      "  minikafka serve --data-dir ~/minikafka-data",
      "  minikafka serve --bucket s3://logs/eu",
      "  minikafka serve --cluster s3://logs/eu --host 10.0.0.5",
      "  minikafka serve --cluster node1,node2,node3 --host 10.0.0.5",
      "  minikafka serve --port 0 --http-port 0 --flush none -D quarkus.log.level=DEBUG"
    })
final class ServeCommand implements Callable<Integer> {
  @Option(
      names = {"-D", "-P"},
      paramLabel = "NAME=VALUE",
      description = "Any other setting or Quarkus property; may be repeated.")
  Map<String, String> properties = new LinkedHashMap<>();

  @Option(
      names = ServeArguments.KAFKA_ENV,
      description = "Also read the KAFKA_* variables of Apache's and Confluent's images.")
  boolean kafkaEnv;

  private CommandSpec spec = CommandSpec.create();

  @Spec
  void addFlags(CommandSpec spec) {
    this.spec = spec;
    for (ServeFlag flag : ServeFlag.values()) {
      spec.addOption(
          OptionSpec.builder(flag.option)
              .paramLabel(flag.label)
              .description(flag.help)
              .type(flag == ServeFlag.HTTP_PORT ? Integer.class : String.class)
              .order(-2) // Before the annotated options, which have -1.
              .build());
    }
  }

  @Override
  public Integer call() {
    return arguments().run(problem -> say(spec.commandLine(), problem));
  }

  ServeArguments arguments() {
    Map<ServeFlag, String> flags = new EnumMap<>(ServeFlag.class);
    for (ServeFlag flag : ServeFlag.values()) {
      Object value = spec.findOption(flag.option).getValue();
      if (value != null) {
        flags.put(flag, value.toString());
      }
    }
    return new ServeArguments(flags, properties, kafkaEnv);
  }

  static void say(CommandLine command, String problem) {
    String line = command.getCommandSpec().qualifiedName() + ": " + problem;
    command.getErr().println(command.getColorScheme().errorText(line));
  }
}
