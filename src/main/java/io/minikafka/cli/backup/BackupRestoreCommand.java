package io.minikafka.cli.backup;

import io.minikafka.cli.command.BaseCommand;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.backup.Restore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "restore",
    description = "Restore an archive into an empty data directory or cluster. Needs no broker.",
    footer = {
      "",
      "Examples:",
      "  minikafka backup restore monday.backup --data-dir restored",
      "  minikafka backup restore monday.backup --cluster s1,s2,s3 -Dminikafka.cluster-id=eu"
    })
final class BackupRestoreCommand extends BaseCommand {
  @Mixin ArchiveParameter archive;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description =
          "The directory to restore into. It must be empty or absent. With --cluster, it holds a "
              + "cache; the default is then a temporary directory.")
  @Nullable Path directory;

  @Option(
      names = "--cluster",
      paramLabel = "HOST[:PORT],...",
      description =
          "Restore into a cluster on these storage nodes, before its first broker starts.")
  @Nullable String peers;

  @Option(
      names = "-D",
      paramLabel = "NAME=VALUE",
      description =
          "With --cluster: a setting as for serve, such as minikafka.cluster-id or the TLS files. "
              + "The environment and the settings file also apply.")
  Map<String, String> settings = new LinkedHashMap<>();

  @Override
  public Integer call() throws IOException {
    RestoreTarget target = target();
    try (InputStream in = archive.open();
        ArchiveReport report = new ArchiveReport(out(), err(), output.isJson())) {
      target.restore(in, report);
      report.printSummary("Restored", archive.file);
      return 0;
    }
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
    if (!settings.isEmpty()) {
      throw usageError("-D needs --cluster");
    }
    return new Restore(new LocalDisk(), directory)::run;
  }
}
