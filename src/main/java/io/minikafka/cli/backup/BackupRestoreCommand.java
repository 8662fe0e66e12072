package io.minikafka.cli.backup;

import io.minikafka.cli.command.BaseCommand;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.backup.Restore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "restore",
    description = "Restore an archive into an empty data directory. Needs no broker.",
    footer = {"", "Examples:", "  minikafka backup restore monday.backup --data-dir restored"})
final class BackupRestoreCommand extends BaseCommand {
  @Mixin ArchiveParameter archive;

  @Option(
      names = "--data-dir",
      required = true,
      paramLabel = "DIR",
      description = "The directory to restore into. It must be empty or absent.")
  Path directory;

  @Override
  public Integer call() throws IOException {
    try (InputStream in = archive.open();
        ArchiveReport report = new ArchiveReport(out(), err(), output.isJson())) {
      new Restore(new LocalDisk(), directory).run(in, report);
      report.printSummary("Restored", archive.file);
      return 0;
    }
  }
}
