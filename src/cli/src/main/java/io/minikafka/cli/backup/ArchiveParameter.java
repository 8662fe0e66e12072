package io.minikafka.cli.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Parameters;

/** The archive that a command reads. */
final class ArchiveParameter {
  @Parameters(paramLabel = "FILE", description = "The archive, or - for standard input.")
  Path file;

  InputStream open() throws IOException {
    return open(file);
  }

  static InputStream open(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a directory, not an archive");
    }
    return file.toString().equals("-") ? System.in : Files.newInputStream(file);
  }
}
