package io.minikafka.interop.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.interop.KafkaInstallation;
import io.minikafka.suite.TestTools;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** A command line to which tests append arguments. */
public record Program(List<String> command) {
  private static final Path SOURCES = Path.of("src/system-tests/programs");

  /** Debian's Python packages are visible only to Debian's interpreter. */
  private static final String PYTHON = System.getProperty("interop.python", "/usr/bin/python3");

  /** Skips the test unless the program is installed. */
  public static Program installed(String name, String versionFlag) throws InterruptedException {
    assumeSucceeds(name, versionFlag);
    return new Program(List.of(name));
  }

  /** Skips the test unless kcat is installed. */
  static Program kcat() throws InterruptedException {
    return installed("kcat", "-V");
  }

  /** Skips the test unless the comma-separated modules are installed. */
  public static Program python(String script, String modules) throws InterruptedException {
    return python(PYTHON, script, modules);
  }

  private static Program python(String interpreter, String script, String modules)
      throws InterruptedException {
    assumeSucceeds(interpreter, "-c", "import " + modules);
    return new Program(List.of(interpreter, "-B", "-Xutf8", SOURCES.resolve(script).toString()));
  }

  /** Uses the conda environment on the PATH, whose packages are newer than Debian's. */
  public static Program condaPython(String script, String modules) throws InterruptedException {
    Path interpreter =
        Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
            .map(Path::of)
            .filter(bin -> Files.isDirectory(bin.resolveSibling("conda-meta")))
            .reduce((_, last) -> last)
            .orElse(Path.of(""))
            .resolve("python3");
    return python(interpreter.toString(), script, modules);
  }

  /** Skips the test unless buf is installed. */
  static Program buf() throws InterruptedException {
    return installed("buf", "--version");
  }

  /** Skips the test unless the module is on NODE_PATH. */
  public static Program node(String script, String module) throws InterruptedException {
    assumeSucceeds("node", "-e", "require.resolve('" + module + "')");
    return new Program(List.of("node", SOURCES.resolve(script).toString()));
  }

  /** A main class of Kafka's distribution. */
  static Program kafka(String mainClass) throws IOException, InterruptedException {
    return jvm(KafkaInstallation.resolve(), mainClass);
  }

  static Program connectWorker() throws IOException, InterruptedException {
    return jvm(
        KafkaInstallation.resolve(SOURCES.resolve("connect/pom.xml")),
        "org.apache.kafka.connect.cli.ConnectDistributed");
  }

  static Program mirrorMaker() throws IOException, InterruptedException {
    return jvm(
        KafkaInstallation.resolve(SOURCES.resolve("mirror/pom.xml")),
        "org.apache.kafka.connect.mirror.MirrorMaker");
  }

  /** Compiles a main class into {@code classes}, against the pom.xml in its directory. */
  static Program compile(String directory, String mainClass, Path classes)
      throws IOException, InterruptedException {
    Path home = SOURCES.resolve(directory);
    String libraries = KafkaInstallation.resolve(home.resolve("pom.xml")).classPath();
    String[] args = {
      "-cp",
      libraries,
      "-d",
      classes.toString(),
      home.resolve(mainClass + ".java").toString(),
      "src/system-tests/src/test/java/" + RecordLine.class.getName().replace('.', '/') + ".java"
    };
    var errors = new ByteArrayOutputStream();
    int status = ToolProvider.getSystemJavaCompiler().run(null, null, errors, args);
    assertEquals(0, status, errors.toString(UTF_8));
    return jvm(new KafkaInstallation(classes + File.pathSeparator + libraries), mainClass);
  }

  public Program with(String... args) {
    return with(List.of(args));
  }

  Program with(List<String> args) {
    return new Program(Stream.concat(command.stream(), args.stream()).toList());
  }

  private static Program jvm(KafkaInstallation installation, String mainClass) {
    List<String> options = new ArrayList<>(KafkaInstallation.FAST_START);
    options.add("-Dstdout.encoding=UTF-8");
    return new Program(installation.command(options, mainClass).command());
  }

  private static void assumeSucceeds(String... command) throws InterruptedException {
    String line = String.join(" ", command);
    var probe =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    try {
      TestTools.require(probe.start().waitFor() == 0, line);
    } catch (IOException _) {
      TestTools.missing(line);
    }
  }
}
