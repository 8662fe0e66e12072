package io.minikafka.frontend.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks with buf that the gRPC API is compatible with the committed descriptors of the last
 * release. {@code -Ddescriptors=write} replaces them with the current ones.
 */
@Extended
class ProtoBreakingTest {
  private static final Path SET = Path.of("src/test-data/admin-v1.binpb").toAbsolutePath();
  private static final Path TOPICS = Path.of("minikafka/admin/v1/topic_service.proto");

  /** Each has an upgrade step in the changelog. Empty this after a release. */
  private static final String INTENDED_BREAKS = "";

  @TempDir Path temp;

  private static FileDescriptorSet committed() throws IOException {
    if ("write".equals(System.getProperty("descriptors"))) {
      Files.write(SET, AdminDescriptors.set().toByteArray());
    }
    return FileDescriptorSet.parseFrom(Files.readAllBytes(SET));
  }

  /** Between releases, what is missing from the set may still change. */
  @Test
  void committedDescriptorsAreCurrentAtARelease() throws IOException {
    assertTrue(
        isBetweenReleases() || committed().equals(AdminDescriptors.set()),
        "the committed descriptors are outdated; run with -Ddescriptors=write");
  }

  private static boolean isBetweenReleases() throws IOException {
    Matcher version =
        Pattern.compile("<version>([^<]+)</version>").matcher(Files.readString(Path.of("pom.xml")));
    assertTrue(version.find());
    return version.group(1).endsWith("-SNAPSHOT");
  }

  @Test
  void bufFindsOnlyTheIntendedBreaks() throws IOException {
    committed();
    Buf.Run run = Buf.orSkip().run(AdminDescriptors.PROTO, breaking());
    assertEquals("", run.err());
    assertEquals(INTENDED_BREAKS, run.out().replaceAll("(?m)^\\S+:\\d+:\\d+:", ""));
  }

  @Test
  void bufFindsARemovedField() throws IOException {
    Buf buf = Buf.orSkip();
    try (Stream<Path> files = Files.walk(AdminDescriptors.PROTO)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path copy = temp.resolve(AdminDescriptors.PROTO.relativize(file).toString());
        Files.createDirectories(copy.getParent());
        Files.copy(file, copy);
      }
    }
    Path topics = temp.resolve(TOPICS.toString());
    String before = Files.readString(topics);
    Files.writeString(topics, before.replace("  int32 partition_count = 3;\n", ""));
    Buf.Run run = buf.run(temp, breaking());
    assertEquals(100, run.exit(), run.out() + run.err());
    assertTrue(run.out().contains("partition_count"), run.out());
  }

  private static String[] breaking() {
    return new String[] {
      "breaking", "--against", SET.toString(), "--limit-to-input-files", "--exclude-imports"
    };
  }
}
