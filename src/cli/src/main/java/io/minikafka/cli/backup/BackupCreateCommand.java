package io.minikafka.cli.backup;

import io.minikafka.admin.v1.BackupServiceCreateRequest;
import io.minikafka.admin.v1.BackupServiceGrpc;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.disk.LocalDisk;
import io.minikafka.log.backup.ArchiveReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "create",
    description = "Write a consistent archive of a running broker to a new file.",
    footer = {
      "",
      "If a partition is offline or corrupt, keeps the archive and exits with 1.",
      "",
      "Examples:",
      "  minikafka backup create monday.backup"
    })
final class BackupCreateCommand extends AdminCommand {
  @Parameters(paramLabel = "FILE", description = "The archive to create. It must not exist.")
  Path file;

  @Override
  public Integer call() throws IOException {
    if (file.toString().equals("-")) {
      throw usageError("FILE must be a file; writing to standard output is not supported");
    }
    requireAbsent();
    Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
    if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
      throw new IOException(directory + " is not a writable directory");
    }
    // A temporary file has mode 0600.
    Path partial = Files.createTempFile(directory, "minikafka-", ".partial");
    partial.toFile().deleteOnExit();
    try (ArchiveReport report = new ArchiveReport(out(), err(), output.isJson())) {
      download(partial, new ArchiveReader(report));
      requireAbsent();
      Files.move(partial, file);
      new LocalDisk().forceDirectory(directory);
      report.printSummary("Created", file);
      return report.hasProblems() ? 1 : 0;
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  private void requireAbsent() throws IOException {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new IOException(file + " already exists");
    }
  }

  private void download(Path partial, ArchiveReader reader) throws IOException {
    try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
      admin.useLargeFrames();
      admin.stream(
          BackupServiceGrpc::newBlockingStub,
          stub -> stub.create(BackupServiceCreateRequest.getDefaultInstance()),
          chunk -> {
            try {
              reader.read(chunk.getData().newInput());
              ByteBuffer bytes = chunk.getData().asReadOnlyByteBuffer();
              while (bytes.hasRemaining()) {
                channel.write(bytes);
              }
              return true;
            } catch (IOException e) {
              throw new UncheckedIOException(
                  new IOException("cannot create %s: %s".formatted(file, e.getMessage()), e));
            }
          });
      reader.finish();
      channel.force(true);
    }
  }
}
