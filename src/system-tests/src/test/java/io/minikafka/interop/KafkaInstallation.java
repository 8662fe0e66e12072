package io.minikafka.interop;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Apache Kafka's broker, tools and Connect runtime with the library versions that Kafka declares.
 * On the project's class path they would log through JBoss Log Manager, which enables TRACE until
 * Quarkus configures it. The working directory must be the project root.
 */
public record KafkaInstallation(String classPath) {
  /** Options for a JVM that exits before C2 would pay off. */
  public static final List<String> FAST_START =
      List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  private static final Path HOME = Path.of("src/system-tests/programs").toAbsolutePath();
  private static final int TIMEOUT_MINUTES = 10;

  /** Prints the class path, for scripts. */
  public static void main(String[] args) throws IOException, InterruptedException {
    System.out.println(resolve().classPath());
  }

  /**
   * Resolves {@code src/system-tests/programs/pom.xml} with Maven and caches the result in target/.
   */
  public static KafkaInstallation resolve() throws IOException, InterruptedException {
    return resolve(HOME.resolve("pom.xml"));
  }

  /** Resolves another class path, such as that of an older client. */
  public static KafkaInstallation resolve(Path pom) throws IOException, InterruptedException {
    Path target = Files.createDirectories(Path.of("target").toAbsolutePath());
    Path cache = target.resolve("kafka-%08x.classpath".formatted(Files.readString(pom).hashCode()));
    if (!Files.exists(cache) || !allExist(Files.readString(cache))) {
      // Another test JVM may be reading the cache.
      Path resolved = Files.createTempFile(target, "kafka-", ".tmp");
      run(
          new ProcessBuilder(
              "./mvnw",
              "-B",
              "-q",
              "-f",
              pom.toString(),
              "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath",
              "-Dmdep.outputFile=" + resolved),
          "Maven");
      Files.move(resolved, cache, StandardCopyOption.ATOMIC_MOVE);
    }
    // HOME holds log4j2.properties.
    return new KafkaInstallation(HOME + File.pathSeparator + Files.readString(cache));
  }

  private static boolean allExist(String classPath) {
    return Stream.of(classPath.split(File.pathSeparator))
        .map(Path::of)
        .allMatch(Files::isRegularFile);
  }

  /** A JVM that runs one of Kafka's main classes and logs to standard error. */
  public ProcessBuilder command(List<String> jvmOptions, String mainClass, String... args) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "-cp", classPath));
    command.addAll(jvmOptions);
    command.add(mainClass);
    command.addAll(List.of(args));
    return new ProcessBuilder(command);
  }

  /**
   * Runs a short-lived tool, such as {@code org.apache.kafka.tools.TopicCommand}.
   *
   * @return its standard output and standard error
   * @throws IOException with that output, unless the tool exits with 0
   */
  public String runTool(String mainClass, String... args) throws IOException, InterruptedException {
    return run(command(FAST_START, mainClass, args), mainClass);
  }

  private static String run(ProcessBuilder command, String name)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile("kafka-tool-", ".log");
    Process process = command.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      process.getOutputStream().close();
      boolean exited = process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES);
      String text = Files.readString(output);
      if (!exited || process.exitValue() != 0) {
        throw new IOException(name + (exited ? " failed:\n" : " timed out:\n") + text);
      }
      return text;
    } finally {
      process.destroyForcibly();
      Files.delete(output);
    }
  }
}
