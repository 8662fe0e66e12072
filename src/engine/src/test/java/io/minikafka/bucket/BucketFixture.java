package io.minikafka.bucket;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** A data directory and its bucket's objects, in one zip file. */
public final class BucketFixture {
  private static final String OBJECTS = "bucket/";

  private BucketFixture() {}

  public static void read(Path fixture, Path data, MemoryBucket bucket) throws IOException {
    try (var in = new ZipInputStream(Files.newInputStream(fixture))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        if (entry.getName().startsWith(OBJECTS)) {
          bucket.objects().put(entry.getName().substring(OBJECTS.length()), in.readAllBytes());
        } else {
          Path file = data.resolve(entry.getName());
          Files.createDirectories(file.getParent());
          Files.copy(in, file);
        }
      }
    }
  }

  public static void write(Path fixture, Path data, MemoryBucket bucket) throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    bucket.objects().forEach((key, content) -> files.put(OBJECTS + key, content));
    try (Stream<Path> paths = Files.walk(data)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        files.put(data.relativize(file).toString(), Files.readAllBytes(file));
      }
    }
    try (var out = new ZipOutputStream(Files.newOutputStream(fixture))) {
      for (var file : files.entrySet()) {
        out.putNextEntry(new ZipEntry(file.getKey()));
        out.write(file.getValue());
      }
    }
  }
}
