package io.minikafka.cli.importer;

import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.command.BaseCommand;
import io.minikafka.cli.command.Failures;
import io.minikafka.cli.importer.Scope.Part;
import io.minikafka.cli.option.BrokerOption;
import io.minikafka.cli.schema.SchemaClient;
import io.minikafka.client.Admin;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.ServerAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Copies a running Kafka into this broker, with the same offsets. */
@Command(
    name = "import",
    description = "Copy topics, records, groups and schemas from Kafka, keeping offsets and IDs.",
    footer = {
      "",
      "Run it again to continue after an interruption. It only reads from the source. LAG counts"
          + " the source's offsets that the target does not have. It exits with 0 only if the"
          + " target has everything that was not left out with an option.",
      "",
      "Examples:",
      "  minikafka import --from kafka:9092 --dry-run",
      "  minikafka import --from kafka:9093 --from-config client.properties --copy acls --follow",
      "  minikafka import --from kafka:9092 --pattern 'orders.*' --verify",
      "  minikafka import --from-registry http://registry:8081"
    })
public final class ImportCommand extends BaseCommand {
  /** Within the 30 s after which Kubernetes kills a pod. */
  private static final int LAST_PASS_SECONDS = 25;

  @Option(
      names = "--from",
      split = ",",
      paramLabel = "HOST:PORT",
      converter = BrokerOption.Address.class,
      description = "The source's bootstrap servers.")
  List<ServerAddress> from = List.of();

  @Option(
      names = "--from-registry",
      paramLabel = "URL",
      description = "The source's schema registry. Without --from, only schemas are copied.")
  @Nullable String fromRegistry;

  @Option(
      names = "--from-config",
      paramLabel = "FILE",
      description = "Kafka client properties with the source's TLS, SASL and registry settings.")
  @Nullable Path fromConfig;

  @Option(
      names = "--pattern",
      paramLabel = "REGEX",
      description = "Only topics whose whole name matches. Default: all but Kafka's internal ones.")
  String pattern = ".*";

  @Option(
      names = "--exclude",
      paramLabel = "REGEX",
      description = "Leave out topics whose whole name matches.")
  String exclude = "";

  @Option(
      names = "--group-pattern",
      paramLabel = "REGEX",
      description = "Only groups whose whole name matches. Default: all groups.")
  String groupPattern = "(?s).*";

  @Option(
      names = "--exclude-groups",
      paramLabel = "REGEX",
      description = "Leave out groups whose whole name matches.")
  String excludeGroups = "(?!)";

  @Option(
      names = "--exclude-subjects",
      paramLabel = "REGEX",
      description = "Leave out subjects whose whole name matches.")
  String excludeSubjects = "";

  @Option(
      names = "--copy",
      split = ",",
      paramLabel = "PART",
      description = "Also copy acls or quotas. Separate several with commas.")
  List<Part> copy = List.of();

  @Option(
      names = "--skip",
      split = ",",
      paramLabel = "PART",
      description =
          "Accept that the target lacks acls, quotas, users, group-configs, schema-rules, schema-contexts, schema-guids or expired (records"
              + " past their retention that only the source still has).")
  List<Part> skip = List.of();

  @Option(
      names = "--follow",
      description = "Keep copying until Ctrl-C or SIGTERM, then copy once more and exit.")
  boolean follow;

  @Option(names = "--verify", description = "Compare both sides instead of copying.")
  boolean verify;

  @Option(names = "--dry-run", description = "Check both sides and show what would be copied.")
  boolean dryRun;

  @Mixin BrokerOption broker;

  @Option(
      names = "--admin",
      order = 92,
      paramLabel = "HOST:PORT",
      defaultValue = "${env:MINIKAFKA_ADMIN}",
      converter = BrokerOption.Address.class,
      description =
          "The broker's HTTP port, for schemas. Default: $MINIKAFKA_ADMIN, or localhost:8080 if --broker is localhost:9092.")
  @Nullable ServerAddress adminAddress;

  final CountDownLatch cutover = new CountDownLatch(1);

  /** A field, because the level of an unreferenced logger is lost. */
  private @Nullable Logger kafkaLog;

  @Override
  public Integer call() throws Exception {
    checkSources();
    if ((follow && verify) || (dryRun && (follow || verify))) {
      throw usageError("--follow, --verify and --dry-run cannot be combined");
    }
    for (Part part : copy) {
      if (part != Part.ACLS && part != Part.QUOTAS) {
        throw usageError("--copy takes acls or quotas, not " + part);
      }
      if (skip.contains(part)) {
        throw usageError("--copy and --skip both name " + part);
      }
    }
    Scope scope =
        new Scope(
            matcher("--pattern", pattern).and(matcher("--exclude", exclude).negate()),
            matcher("--group-pattern", groupPattern)
                .and(matcher("--exclude-groups", excludeGroups).negate()),
            matcher("--exclude-subjects", excludeSubjects).negate(),
            fromRegistry != null,
            Set.copyOf(copy),
            Set.copyOf(skip));
    kafkaLog = Logger.getLogger("org.apache.kafka");
    kafkaLog.setLevel(Level.OFF);
    return follow ? runUntilSignal(scope) : run(scope);
  }

  private void checkSources() {
    if (fromRegistry == null) {
      if (from.isEmpty()) {
        throw usageError("give --from, --from-registry or both");
      }
    } else if (!fromRegistry.matches("https?://[\\w.:\\[\\]-]+(/[\\w./~%-]*)?")) {
      throw usageError(
          "--from-registry must be one URL such as http://registry:8081; credentials go into --from-config");
    } else if (adminAddress == null && !broker.address.equals(new BrokerOption().address)) {
      throw usageError("--from-registry needs --admin, the HTTP port of " + broker.address);
    } else if (from.isEmpty() && !copy.isEmpty()) {
      throw usageError("--copy needs --from");
    }
  }

  private Predicate<String> matcher(String option, String regex) {
    try {
      return Pattern.compile(regex).asMatchPredicate();
    } catch (PatternSyntaxException e) {
      throw usageError("%s is not a regular expression: %s".formatted(option, e.getDescription()));
    }
  }

  private int run(Scope scope) throws IOException, InterruptedException {
    Report report = new Report(err(), verify ? "compared" : "copied");
    if (fromRegistry == null) {
      runForTopics(scope, report, () -> {});
    } else {
      var source =
          new RegistryEndpoint(fromRegistry, fromConfig, broker.settings().connectTimeoutMs());
      var target =
          new SchemaClient(
              AdminOption.beside(
                  broker, Objects.requireNonNullElse(adminAddress, new AdminOption().address)));
      try (var schemas = new SchemaImport(source, target, scope, report, follow)) {
        runWithSchemas(schemas, scope, report);
      }
    }
    if (output.isJson()) {
      report.printJson(dryRun);
    } else {
      report.printText(out(), dryRun);
    }
    return report.hasFindings() ? ExitCode.SOFTWARE : ExitCode.OK;
  }

  private void runWithSchemas(SchemaImport schemas, Scope scope, Report report)
      throws IOException, InterruptedException {
    Mode mode = verify ? Mode.VERIFY : dryRun ? Mode.DRY_RUN : Mode.COPY;
    schemas.pass(mode);
    if (mode == Mode.COPY && report.hasFindings()) {
      // Records would be decoded with the wrong schemas.
      report.say("stopped; resolve the problems above and run the import again");
      return;
    }
    if (!from.isEmpty()) {
      runForTopics(scope, report, schemas::poll);
    } else if (follow) {
      do {
        schemas.poll();
        report.caughtUp();
      } while (!cutover.await(1, TimeUnit.SECONDS));
    }
    if (mode == Mode.COPY && (follow || !from.isEmpty())) {
      // The last records may use a schema that is newer than the previous pass.
      schemas.pass(mode);
    }
  }

  private void runForTopics(Scope scope, Report report, Runnable whileFollowing)
      throws IOException, InterruptedException {
    ClientSettings settings = broker.settings();
    Endpoint source = Endpoint.source(from, fromConfig, settings.connectTimeoutMs());
    int maxFrameBytes;
    // Only minikafka completes this handshake, so swapped addresses cannot change a Kafka.
    try (Admin admin = Admin.open(settings)) {
      maxFrameBytes = admin.server().maxFrameBytes();
    }
    Endpoint target = Endpoint.target(settings, broker.tlsServerName());

    try (Sides sides = new Sides(source, target, scope, report)) {
      if (verify) {
        new Verifier(sides).run();
      } else if (follow) {
        new Importer(sides, maxFrameBytes, false).follow(cutover, whileFollowing);
      } else {
        new Importer(sides, maxFrameBytes, dryRun).once();
      }
    } finally {
      report.endProgress();
    }
  }

  /** A signal is the normal end here, so the exit code is that of the last pass if it finishes. */
  private int runUntilSignal(Scope scope) {
    CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    Thread hook = new Thread(() -> awaitLastPass(exitCode), "cutover");
    Runtime.getRuntime().addShutdownHook(hook);
    int code = ExitCode.SOFTWARE;
    try {
      code = run(scope);
    } catch (IOException | InterruptedException | RuntimeException e) {
      code = Failures.failed(e, spec.commandLine(), output.isJson());
    } finally {
      out().flush();
      err().flush();
      exitCode.complete(code);
    }
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException signalled) {
      // The hook ends the process.
    }
    return code;
  }

  private void awaitLastPass(CompletableFuture<Integer> exitCode) {
    err().println("copying once more before the exit");
    cutover.countDown();
    int code = exitCode.completeOnTimeout(-1, LAST_PASS_SECONDS, TimeUnit.SECONDS).join();
    if (code >= 0) {
      Runtime.getRuntime().halt(code);
    }
    System.err.println("minikafka import: stopped before it caught up; run again to continue");
  }
}
