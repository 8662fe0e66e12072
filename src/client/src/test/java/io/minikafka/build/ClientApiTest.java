package io.minikafka.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javassist.ClassPool;
import javassist.CtClass;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The public client API stays source and binary compatible with every released jar. */
class ClientApiTest {
  private static final Path CLASSES = Path.of("src/client/target/classes");
  private static final Pattern CLIENT_CLASS =
      Pattern.compile("io/minikafka/((codec|record|protocol|client)/.+|[^/]+)\\.class");

  @TempDir Path dir;

  @ParameterizedTest
  @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0"})
  void isCompatibleWith(String release) throws Exception {
    assertEquals("", ReleasedApi.incompatibilities("client-" + release, currentJar()));
  }

  @Test
  void detectsARemovedRecordConstructor() throws Exception {
    CtClass type = new ClassPool(true).get("io.minikafka.TopicPartition");
    type.removeConstructor(type.getConstructor("(Ljava/lang/String;I)V"));
    Path jar = currentJar();
    try (FileSystem entries = FileSystems.newFileSystem(jar)) {
      Files.write(entries.getPath("io/minikafka/TopicPartition.class"), type.toBytecode());
    }

    String found = ReleasedApi.incompatibilities("client-0.2.0", jar);

    assertTrue(found.contains("io.minikafka.TopicPartition: CONSTRUCTOR_REMOVED"), found);
  }

  private Path currentJar() throws IOException {
    Path jar = dir.resolve("client.jar");
    try (Stream<Path> files = Files.walk(CLASSES);
        JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
      for (Path file : files.toList()) {
        String name = CLASSES.relativize(file).toString().replace(File.separatorChar, '/');
        if (CLIENT_CLASS.matcher(name).matches()) {
          out.putNextEntry(new JarEntry(name));
          Files.copy(file, out);
        }
      }
    }
    return jar;
  }
}
