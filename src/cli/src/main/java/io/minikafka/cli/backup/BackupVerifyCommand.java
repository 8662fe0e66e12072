package io.minikafka.cli.backup;

import io.minikafka.cli.command.BaseCommand;
import io.minikafka.log.backup.ArchiveReader;
import java.io.IOException;
import java.io.InputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "verify",
    description = "Check that an archive is complete and unaltered. Needs no broker.",
    footer = {
      "",
      "Exits with 1 if the archive is corrupt or lacks records.",
      "",
      "Examples:",
      "  minikafka backup verify monday.backup"
    })
final class BackupVerifyCommand extends BaseCommand {
  @Mixin ArchiveParameter archive;

  @Override
  public Integer call() throws IOException {
    try (InputStream in = archive.open();
        ArchiveReport report = new ArchiveReport(out(), err(), output.isJson())) {
      ArchiveReader reader = new ArchiveReader(report);
      reader.read(in);
      reader.finish();
      if (!report.hasProblems()) {
        report.printSummary("Verified", archive.file);
        return 0;
      }
      report.printSummary("Read", archive.file);
      report.onWarning("The archive lacks records, so 'backup restore' needs --accept-loss.");
      return 1;
    }
  }
}
