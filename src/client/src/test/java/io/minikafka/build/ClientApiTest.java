package io.minikafka.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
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
  private static final Path PUBLIC_TYPES = Path.of("src/test-data/client-types.txt");

  @TempDir Path dir;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0",
        "0.11.0"
      })
  void isCompatibleWith(String release) throws Exception {
    assertEquals("", ReleasedApi.incompatibilities("client-" + release, currentJar()));
  }

  /** A released type can never be removed, so adding one must be deliberate. */
  @Test
  void everyPublicTypeIsListed() throws Exception {
    var types = new TreeSet<String>();
    try (var jar = new JarFile(currentJar().toFile())) {
      for (JarEntry entry : jar.stream().toList()) {
        String name = entry.getName().replace(".class", "").replace('/', '.');
        if (isPublic(Class.forName(name, false, getClass().getClassLoader()))) {
          types.add(name);
        }
      }
    }
    if ("write".equals(System.getProperty("types"))) {
      Files.write(PUBLIC_TYPES, types);
    }
    assertIterableEquals(
        Files.readAllLines(PUBLIC_TYPES),
        types,
        "move a type that applications do not need to another module, or run with -Dtypes=write");
  }

  private static boolean isPublic(Class<?> type) {
    return type == null
        || (Modifier.isPublic(type.getModifiers()) && isPublic(type.getEnclosingClass()));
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
        if (name.endsWith(".class")) {
          out.putNextEntry(new JarEntry(name));
          Files.copy(file, out);
        }
      }
    }
    return jar;
  }
}
