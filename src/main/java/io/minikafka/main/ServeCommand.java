package io.minikafka.main;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code minikafka serve} as picocli knows it: it tells what the flags are, and what is wrong with
 * words that are none. {@link ServeWords} does what they say.
 */
@Command(
    name = "serve",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Run the broker until SIGTERM or Ctrl-C.",
    footer = {
      "",
      "Topics can override the segment, index, retention and flush options. Sizes and "
          + "durations accept units (64MiB, 7d). See docs/SETTINGS.md for all settings.",
      "",
      "Examples:",
      "  minikafka serve",
      "  minikafka serve --data-dir /var/lib/minikafka --host 127.0.0.1",
      "  minikafka serve --port 0 --http-port 0 --flush none -D quarkus.log.level=DEBUG"
    })
final class ServeCommand implements Callable<Integer> {
  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "Data directory. Default: ./minikafka-data.")
  @Nullable String dataDir;

  @Option(
      names = "--host",
      paramLabel = "ADDRESS",
      description =
          "Listen address for both ports. Default: 0.0.0.0, which is all IPv4 and IPv6 addresses.")
  @Nullable String host;

  @Option(
      names = "--port",
      paramLabel = "N",
      description = "Data port; 0 picks a free port. Default: 9092.")
  @Nullable String port;

  @Option(
      names = "--http-port",
      paramLabel = "N",
      description = "Port for gRPC, metrics and health; 0 picks a free port. Default: 8080.")
  @Nullable Integer httpPort;

  @Option(
      names = "--segment-bytes",
      paramLabel = "BYTES",
      description = "Size at which a segment rolls. Default: 67108864.")
  @Nullable String segmentBytes;

  @Option(
      names = "--index-interval",
      paramLabel = "BYTES",
      description = "Log bytes between index entries. Default: 4096.")
  @Nullable String indexInterval;

  @Option(
      names = "--retention-bytes",
      paramLabel = "BYTES",
      description = "Size limit per partition. Default: -1 (no limit).")
  @Nullable String retentionBytes;

  @Option(
      names = "--retention-ms",
      paramLabel = "MS",
      description = "Minimum time to keep a record. Default: -1 (no limit).")
  @Nullable String retentionMs;

  @Option(
      names = "--flush",
      paramLabel = "POLICY",
      description =
          "Flush policy: none, interval, or commit (acknowledge after fsync). Default: commit.")
  @Nullable String flush;

  @Option(
      names = {"-D", "-P"},
      paramLabel = "NAME=VALUE",
      description = "Any other setting or Quarkus property; may be repeated.")
  Map<String, String> properties = new LinkedHashMap<>();

  @Spec CommandSpec spec;

  @Override
  public Integer call() {
    return words().run(problem -> say(spec.commandLine(), problem));
  }

  ServeWords words() {
    Map<String, String> flags = new LinkedHashMap<>();
    for (String flag : ServeWords.SETTING_OF_FLAG.keySet()) {
      Object value = spec.findOption(flag).getValue();
      if (value != null) {
        flags.put(flag, value.toString());
      }
    }
    return new ServeWords(flags, properties);
  }

  static void say(CommandLine command, String problem) {
    String line = command.getCommandSpec().qualifiedName() + ": " + problem;
    command.getErr().println(command.getColorScheme().errorText(line));
  }
}
