package io.minikafka.build;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.suite.Extended;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javassist.ClassPool;
import javassist.CtClass;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The client API stays source and binary compatible with the last release. It consists of {@code
 * io.minikafka.client} and the types that this package exposes.
 */
@Extended
class ClientApiTest {
  private static final Path CLASSES = Path.of("src/native-client/target/classes");
  private static final Path API_TYPES = Path.of("src/test-data/client-types.txt");
  private static final String PACKAGE = "io.minikafka.client.";
  private static final Pattern OWN_TYPE =
      Pattern.compile("io\\.minikafka(\\.[a-z]+)*\\.[A-Z][\\w$]*");

  /** Each has an upgrade step in the changelog. Empty this after a release. */
  private static final String INTENDED_BREAKS = "";

  @TempDir Path dir;

  @Test
  void isCompatibleWithTheLastRelease() throws Exception {
    assertEquals(INTENDED_BREAKS, incompatibilities(currentJar()));
  }

  /** Programs will rely on a released type, so adding one must be deliberate. */
  @Test
  void everyTypeOfTheApiIsListed() throws Exception {
    var types = new TreeSet<String>();
    try (var jar = new JarFile(currentJar().toFile())) {
      for (JarEntry entry : jar.stream().toList()) {
        String name = entry.getName().replace(".class", "").replace('/', '.');
        if (name.startsWith(PACKAGE)) {
          addWithExposedTypes(name, types);
        }
      }
    }
    if ("write".equals(System.getProperty("types"))) {
      Files.write(API_TYPES, types);
    }
    assertIterableEquals(
        Files.readAllLines(API_TYPES),
        types,
        "hide a type that applications do not need, or run with -Dtypes=write");
  }

  private static void addWithExposedTypes(String name, Set<String> types)
      throws ClassNotFoundException {
    Class<?> type = Class.forName(name, false, ClientApiTest.class.getClassLoader());
    if (!isPublic(type) || !types.add(name)) {
      return;
    }
    String signatures =
        Stream.of(
                Stream.of(type.getMethods()).map(Method::toGenericString),
                Stream.of(type.getConstructors()).map(Constructor::toGenericString),
                Stream.of(type.getFields()).map(Field::toGenericString),
                Stream.of(type.getGenericInterfaces()).map(Type::getTypeName))
            .flatMap(part -> part)
            .collect(joining(" "));
    for (MatchResult exposed : OWN_TYPE.matcher(signatures).results().toList()) {
      addWithExposedTypes(exposed.group(), types);
    }
  }

  private static String incompatibilities(Path jar) throws Exception {
    List<String> listed = Files.readAllLines(API_TYPES);
    return ReleasedApi.incompatibilities(
        "client", jar, type -> type.startsWith(PACKAGE) || listed.contains(type));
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

    String found = incompatibilities(jar);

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
