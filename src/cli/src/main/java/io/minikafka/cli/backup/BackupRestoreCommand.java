package io.minikafka.cli.backup;

import io.minikafka.Counted;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.provider.Buckets;
import io.minikafka.cli.command.BaseCommand;
import io.minikafka.cli.option.TimeConverter;
import io.minikafka.deployment.Deployment;
import io.minikafka.directory.MetaStore;
import io.minikafka.directory.ResumeOffsets;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.backup.ArchiveSource;
import io.minikafka.log.backup.Restore;
import io.minikafka.log.recoverypoint.restore.BucketRestore;
import io.minikafka.log.recoverypoint.restore.BucketRestore.IncompletePointException;
import io.minikafka.log.recoverypoint.restore.RestoreSource;
import io.minikafka.text.LossAdvice;
import io.minikafka.topic.SchedulePauses;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "restore",
    description =
        "Restore an archive or bucket into an empty data directory or cluster. Needs no broker.",
    footer = {
      "",
      "Examples:",
      "  minikafka backup restore monday.backup --data-dir restored",
      "  minikafka backup restore --bucket s3://logs/eu --data-dir restored",
      "  minikafka backup restore --bucket s3://logs/eu --data-dir restored --at 2h",
      "  minikafka backup restore monday.backup --cluster s1,s2,s3 -Dminikafka.cluster-id=eu"
    })
final class BackupRestoreCommand extends BaseCommand {
  /** The same words as in docs/recover/README.md. */
  private static final String NEXT_STEPS =
      """
      Before you start the applications:
        Repeat every later change of users, passwords and ACLs. Until then, revoked access works again.
        Restart the producers that use transactions or the schema registry.
        Check the result with 'minikafka topic list' and 'minikafka doctor'.\
      """;

  private static final String GAP_SETTING = "minikafka.storage.offset-gap";

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "The archive, or - for standard input.")
  @Nullable Path file;

  @Option(
      names = "--bucket",
      paramLabel = "URL",
      description =
          "Restore the latest recovery point in this bucket (s3://, az:// or gs://NAME/PREFIX), and take the prefix from its owner, unless that is running. "
              + "The provider's variables give the endpoint and keys.")
  @Nullable String bucketUrl;

  @Option(
      names = "--no-claim",
      description =
          "With --bucket: leave the prefix to its owner, for a drill. The restored broker only reads it.")
  boolean noClaim;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description =
          "With --bucket: restore the newest recovery point that is not after this time, such as "
              + "2026-01-31T12:00:00Z or 2h, and pause retention.")
  @Nullable Instant at;

  @Option(
      names = "--accept-loss",
      description = "Restore an archive or recovery point that lacks records, without them.")
  boolean acceptLoss;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description =
          "The directory to restore into. It must be empty or absent. With --cluster, it holds a "
              + "cache; the default is then a temporary directory.")
  @Nullable Path directory;

  @Option(
      names = "--cluster",
      paramLabel = "HOST[:PORT],...|URL",
      description =
          "Restore into a cluster on these storage nodes or in this bucket (s3://, az:// or gs://), before its first broker starts.")
  @Nullable String peers;

  @Option(
      names = "-D",
      paramLabel = "NAME=VALUE",
      description =
          "minikafka.storage.offset-gap, for this restore only. "
              + "With --cluster: any setting as for serve, such as minikafka.cluster-id or the TLS files. "
              + "The environment and the settings file also apply.")
  Map<String, String> settings = new LinkedHashMap<>();

  private List<String> pausedSchedules = List.of();

  @Override
  public Integer call() throws IOException {
    if (file != null && bucketUrl != null) {
      throw usageError("FILE and --bucket cannot be combined");
    }
    if (bucketUrl != null) {
      return restoreBucket(target(), bucketUrl);
    }
    if (file == null) {
      throw usageError("Missing required parameter: 'FILE' or '--bucket=URL'");
    }
    for (String option : List.of("--no-claim", "--at")) {
      if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
        throw usageError(option + " needs --bucket");
      }
    }
    RestoreTarget target = target();
    try (InputStream in = ArchiveParameter.open(file)) {
      var archive = new ArchiveSource(in, Instant.now(), gap(), acceptLoss);
      archive.afterLoss(this::pauseSchedules);
      return restore(target, archive, file.toString());
    }
  }

  private int restoreBucket(RestoreTarget target, String url) throws IOException {
    try (Bucket bucket = openBucket(url);
        ExecutorService downloads = Executors.newCachedThreadPool()) {
      BucketRestore restore = new BucketRestore(bucket, downloads, System::nanoTime);
      var options = new BucketRestore.Options(!noClaim, Optional.ofNullable(at), acceptLoss, gap());
      RestoreSource point = restore.open(options);
      point.afterLoss(this::pauseSchedules);
      return restore(target, point, bucket.toString());
    } catch (IOException e) {
      // A cluster's restore wraps the failure.
      if (e instanceof IncompletePointException
          || e.getCause() instanceof IncompletePointException) {
        throw new IOException(
            e.getMessage() + "; to restore without those records, add --accept-loss", e);
      }
      throw e;
    }
  }

  /** Jobs that were cancelled or delivered after the backup would run as the broker starts. */
  private void pauseSchedules(MetaStore meta) throws IOException {
    pausedSchedules = SchedulePauses.pauseAll(meta);
  }

  private Bucket openBucket(String url) {
    try {
      return Buckets.open(url, System.getenv());
    } catch (IllegalArgumentException e) {
      throw usageError(String.valueOf(e.getMessage()));
    }
  }

  private int restore(RestoreTarget target, Restore.Source source, String name) throws IOException {
    try (ArchiveReport report = new ArchiveReport(out(), err(), output.isJson())) {
      target.restore(source, report);
      report.printSummary("Restored", name);
      if (source instanceof RestoreSource point && point.wasLossless()) {
        report.onWarning("The broker had stopped cleanly, so offsets continue without a gap.");
      } else {
        report.onWarning(describeGap());
        report.onWarning(NEXT_STEPS + "\n  " + String.join("\n  ", LossAdvice.LINES));
      }
      for (String schedule : pausedSchedules) {
        report.onWarning(
            "Schedule '%s' is paused, because its jobs may have been cancelled or delivered since. Once the broker runs, %s."
                .formatted(schedule, SchedulePauses.resumeAdvice(schedule)));
      }
      if (at != null) {
        report.onWarning("Retention is paused until you run 'minikafka broker resume-retention'.");
      } else if (file != null && report.hasProblems()) {
        report.onWarning(
            "The archive lacks records. Once the broker runs, use 'minikafka log verify' and 'minikafka log repair'.");
      }
      return 0;
    }
  }

  /** Empty leaves the size to the broker. */
  private OptionalInt gap() {
    String text =
        settings.getOrDefault(GAP_SETTING, variable("MINIKAFKA_STORAGE_OFFSET_GAP").orElse(null));
    if (text == null) {
      return OptionalInt.empty();
    }
    if (!text.matches("\\d{1,10}") || Long.parseLong(text) > Integer.MAX_VALUE) {
      throw usageError(
          "%s must be a number from 0 to %d".formatted(GAP_SETTING, Integer.MAX_VALUE));
    }
    return OptionalInt.of(Integer.parseInt(text));
  }

  private String describeGap() {
    int size = gap().orElse(ResumeOffsets.DEFAULT_GAP);
    if (size == 0) {
      return "Offsets continue without a gap. Rewind consumers that have read beyond the backup, or they can skip records.";
    }
    return """
    The next record of each partition follows a gap of %s%s%s.
      Record counts, lag and "the last N records" include the gap.
      sarama cannot start inside it until a record arrives.\
    """
        .formatted(
            at == null ? "" : "at least ",
            Counted.grouped(size, "offset"),
            gap().isEmpty() ? ", unless the broker sets " + GAP_SETTING : "");
  }

  private RestoreTarget target() {
    if (peers != null) {
      try {
        return ((RestoreTarget.Clusters) spec.root().userObject())
            .cluster(peers, settings, Optional.ofNullable(directory), err()::println);
      } catch (IllegalArgumentException e) {
        throw usageError(String.valueOf(e.getMessage()));
      }
    }
    if (directory == null) {
      throw usageError("Missing required option: '--data-dir=DIR' or '--cluster=HOST[:PORT],...'");
    }
    if (!Set.of(GAP_SETTING).containsAll(settings.keySet())) {
      throw usageError("-D needs --cluster, except for " + GAP_SETTING);
    }
    Restore restore = new Restore(new LocalDisk(), directory);
    return (source, progress) -> {
      if (source instanceof RestoreSource point) {
        point.runAs(
            deployment(point.location()),
            Instant::now,
            progress::onWarning,
            () -> restore.run(source, progress));
      } else {
        restore.run(source, progress);
      }
    };
  }

  private Deployment deployment(String url) {
    try {
      return new Deployment(
          variable("MINIKAFKA_DEPLOYMENT_NAME").orElse(""),
          variable("MINIKAFKA_DEPLOYMENT_FINGERPRINT_FILE").map(Path::of),
          variable("MINIKAFKA_DEPLOYMENT_TAKE_OVER").orElse(""),
          url,
          false,
          0);
    } catch (IllegalArgumentException e) {
      throw usageError(String.valueOf(e.getMessage()));
    }
  }

  /** Expands references as the broker does, because a pod's commands share its environment. */
  private static Optional<String> variable(String name) {
    String value = System.getenv().getOrDefault(name, "");
    for (var other : System.getenv().entrySet()) {
      value = value.replace("${" + other.getKey() + "}", other.getValue());
    }
    return Optional.of(value.strip()).filter(text -> !text.isEmpty());
  }
}
