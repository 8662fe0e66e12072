package io.minikafka.main;

import io.minikafka.app.NearbyData;
import io.minikafka.app.kafkaenv.KafkaEnv;
import io.minikafka.app.listener.DataPorts;
import io.minikafka.app.listener.HttpAddress;
import io.minikafka.app.process.Descriptors;
import io.minikafka.app.process.DirectoryKind;
import io.minikafka.app.process.EventLoopPool;
import io.minikafka.app.process.FatalExit;
import io.minikafka.app.process.MemoryBudget;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.reader.DefaultHost;
import io.minikafka.app.settings.reader.SettingsReader;
import io.minikafka.app.tls.TlsSetup;
import io.minikafka.text.Printable;
import io.minikafka.text.output.ProcessOutput;
import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.Quarkus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.Config;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;

/**
 * The arguments of {@code minikafka serve}. Applies them as settings, validates the settings and
 * runs the broker.
 *
 * <p>{@link #parseSimple} handles ordinary command lines without picocli. Its Java 5 class files
 * cannot be stored in an AOT cache, and loading them makes startup a third slower.
 *
 * @param properties the {@code -D} options, in order
 */
record ServeArguments(
    Map<ServeFlag, String> flags, Map<String, String> properties, boolean kafkaEnv) {
  static final String KAFKA_ENV = "--kafka-env";

  /** A quoted name, or one with spaces, would set a property that nothing reads. */
  private static final Pattern NAME = Pattern.compile("[^\\s\"'][^\\s]*");

  /**
   * Parses {@code serve} followed only by flags with values and {@code --kafka-env}. Returns empty
   * for any other command line, valid or not, so that picocli handles it.
   */
  static Optional<ServeArguments> parseSimple(String... words) {
    if (words.length == 0 || !words[0].equals("serve")) {
      return Optional.empty();
    }
    ServeArguments read =
        new ServeArguments(new EnumMap<>(ServeFlag.class), new LinkedHashMap<>(), false);
    int next = 1;
    while (next < words.length) {
      String word = words[next++];
      if (word.equals(KAFKA_ENV)) {
        if (read.kafkaEnv) {
          return Optional.empty();
        }
        read = new ServeArguments(read.flags, read.properties, true);
        continue;
      }
      String name = word;
      String value;
      if (word.startsWith("-D") && word.length() > 2) {
        name = "-D";
        value = word.substring(2);
      } else if (word.startsWith("--") && word.indexOf('=') > 0) {
        name = word.substring(0, word.indexOf('='));
        value = word.substring(word.indexOf('=') + 1);
      } else if (next < words.length) {
        value = words[next++];
      } else {
        return Optional.empty();
      }
      if (!isPlain(value) || !read.take(name, value)) {
        return Optional.empty();
      }
    }
    return Optional.of(read);
  }

  /** False for a flag, and for what picocli may expand: quotes and {@code @file}. */
  private static boolean isPlain(String value) {
    return !value.isEmpty()
        && "-@=".indexOf(value.charAt(0)) < 0
        && value.indexOf('"') < 0
        && value.indexOf('\'') < 0;
  }

  private boolean take(String name, String value) {
    if (name.equals("-D")) {
      int equals = value.indexOf('=');
      if (equals <= 0 || equals == value.length() - 1) {
        return false;
      }
      properties.put(value.substring(0, equals), value.substring(equals + 1));
      return true;
    }
    ServeFlag flag = ServeFlag.of(name).orElse(null);
    return flag != null
        && (flag != ServeFlag.HTTP_PORT || value.matches("[0-9]{1,5}"))
        && flags.putIfAbsent(flag, value) == null;
  }

  /** Blocks until the service has stopped, and returns the exit code. */
  int run(Consumer<String> report) {
    List<String> wrong = usageErrors();
    if (!wrong.isEmpty()) {
      return fail(report, String.join("; ", wrong), ExitCode.USAGE);
    }
    properties.forEach(System::setProperty);
    flags.forEach((flag, value) -> System.setProperty(flag.setting, value));
    MemoryBudget.poolSizes().install();
    if (kafkaEnv) {
      try {
        KafkaEnv.of(System.getenv(), Path.of("/"), SettingsReader.explicitValues()).install();
      } catch (IllegalArgumentException e) {
        return fail(report, String.valueOf(e.getMessage()), ExitCode.USAGE);
      }
    }
    return switch (SettingsReader.read()) {
      case SettingsReader.Outcome.Refused(List<String> problems) ->
          fail(
              report,
              String.join("; ", problems.stream().map(this::withFlagName).toList()),
              ExitCode.USAGE);
      case SettingsReader.Outcome.Valid(BrokerSettings settings, var config) -> {
        Optional<HttpAddress> http = HttpAddress.of(config, settings);
        yield http.flatMap(address -> address.clash(settings))
            .or(() -> TlsSetup.error(settings))
            .or(() -> DefaultHost.error(settings, config))
            .map(problem -> fail(report, problem, ExitCode.USAGE))
            .or(() ->
                machineError(settings, http)
                    .or(() -> NearbyData.of(settings.dataDir(), config).error())
                    .map(problem -> fail(report, withFlagName(problem), ExitCode.SOFTWARE)))
            .orElseGet(() -> run(settings, config, report));
      }
    };
  }

  /** Checks the file limit and the listen addresses before any data is created. */
  private static Optional<String> machineError(
      BrokerSettings settings, Optional<HttpAddress> http) {
    return Descriptors.error(settings)
        .or(() -> DirectoryKind.error(settings.dataDir(), settings.cluster().peers().isPresent()))
        .or(() -> KafkaEnv.installed().dataError(settings.dataDir()))
        .or(() -> DataPorts.hostError(settings))
        .or(() -> http.flatMap(address -> address.error(settings.dataDir())));
  }

  /** Mistakes that Quarkus would ignore or report unclearly. */
  private List<String> usageErrors() {
    List<String> wrong = new ArrayList<>();
    for (String name : properties.keySet()) {
      if (name.isBlank()) {
        wrong.add("-D needs a name, as in NAME=VALUE");
      } else if (!NAME.matcher(name).matches() || hasMalformedPrefix(name)) {
        wrong.add(name + " is not a known setting");
      }
    }
    // An unset shell variable must not start the broker without its backups.
    if ("".equals(flags.get(ServeFlag.BUCKET))) {
      wrong.add("--bucket is empty; give a URL, or none");
    }
    ServeFlag http = ServeFlag.HTTP_PORT;
    portProblem(http.option, flags.get(http)).ifPresent(wrong::add);
    portProblem(http.setting, properties.get(http.setting)).ifPresent(wrong::add);
    return wrong;
  }

  /** For example the name of an environment variable, which is not read as a property. */
  private static boolean hasMalformedPrefix(String name) {
    return name.matches("(?i)minikafka(?!\\.).*");
  }

  /** Checks only the range. Quarkus reports a value that is not a number. */
  private static Optional<String> portProblem(String name, @Nullable String value) {
    if (value == null || !value.matches("[+-]?[0-9]{1,18}")) {
      return Optional.empty();
    }
    long port = Long.parseLong(value);
    return port >= 0 && port <= 65_535
        ? Optional.empty()
        : Optional.of(name + " is " + port + ", must be 0 to 65535");
  }

  private static int run(BrokerSettings settings, Config config, Consumer<String> report) {
    // Dev mode has a console of its own, and gets here again at each reload.
    if (!LaunchMode.current().isDev()) {
      ProcessOutput.install();
    }
    EventLoopPool.prepare(settings, config);
    TlsSetup.prepare(settings);
    AtomicInteger exitCode = new AtomicInteger();
    AtomicBoolean reported = new AtomicBoolean();
    Quarkus.run(
        null,
        (code, failure) -> {
          if (failure == null) {
            exitCode.set(code);
          } else {
            reported.set(true);
            exitCode.set(StartFailure.of(failure, settings.dataDir()).tell(report));
          }
        });
    if (!reported.get()) {
      FatalExit.reason().ifPresent(report);
    }
    return exitCode.get();
  }

  /** Replaces the setting at the start of an error message with the flag that set it, if any. */
  private String withFlagName(String problem) {
    for (ServeFlag flag : flags.keySet()) {
      if (problem.startsWith(flag.setting + " ")) {
        return flag.option + problem.substring(flag.setting.length());
      }
    }
    return problem;
  }

  private static int fail(Consumer<String> report, String problem, int exitCode) {
    report.accept(Printable.of(problem));
    return exitCode;
  }
}
