package io.minikafka.ladder;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The table of packages: what each may import besides {@code java.*}, and what the engine may not
 * take from {@code java.*} either.
 *
 * <p>Looks at classes below a base package, so that the same table judges the product and the bad
 * examples of its own test.
 */
final class Ladder {
  /** The package that protoc generates from proto/. */
  private static final String STUBS = "admin.v1";

  private static final String ROOT = "";
  private static final String ANYTHING = "";
  private static final String[] WORDS = {ROOT, "codec"};
  private static final String[] FORMATS = {ROOT, "codec", "record", "protocol"};
  private static final String[] STORE = {
    ROOT, "codec", "text", "record", "kafkabatch", "protocol", "storage", "result"
  };
  private static final String[] BENCH = {
    "bench", "bench.model", "bench.output", "bench.process", "bench.load"
  };
  private static final String[] CLI_SHARED = {"cli.output", "cli.option", "cli.command"};
  private static final String[] BELOW_LOG = {
    ROOT, "codec", "record", "kafkabatch", "storage", "result", "partition"
  };
  private static final String[] GRPC = {"io.grpc.", "com.google.protobuf.", "com.google.common."};
  private static final String[] CDI = {"jakarta.", "io.quarkus.", "org.eclipse.microprofile."};

  /** One row for each package; top to bottom is the way of a record. */
  private static final List<Rung> RUNGS =
      List.of(
          rung(ROOT),
          rung("codec"),
          rung("text"),
          rung("time").on(ROOT),
          rung("record").on(WORDS),
          rung("protocol").on(WORDS).using("javax.crypto.", "javax.net.ssl."),
          rung("storage").on(WORDS),
          rung("kafkabatch")
              .on(WORDS)
              .on("record")
              .using("com.github.luben.zstd.", "net.jpountz.", "org.xerial.snappy."),
          rung("result").on(ROOT),
          rung("partition.admin").on(WORDS).on("result"),
          rung("partition").on(WORDS).on("record", "kafkabatch", "result", "partition.admin"),
          rung("log.file").on(BELOW_LOG),
          rung("log.segment").on(BELOW_LOG).on("log.file"),
          rung("log.recovery").on(BELOW_LOG).on("log.file", "log.segment"),
          rung("log.journal").on(BELOW_LOG).on("log.file"),
          rung("log.state")
              .on(BELOW_LOG)
              .on("log.journal", "log.file", "log.segment", "log.recovery"),
          rung("log.read").on(BELOW_LOG).on("log.file", "log.segment", "log.state"),
          rung("log.write").on(BELOW_LOG).on("log.journal", "log.file", "log.segment", "log.state"),
          rung("log.compact").on(BELOW_LOG).on("log.file", "log.segment", "log.state"),
          rung("log.repair")
              .on(BELOW_LOG)
              .on("log.file", "log.segment", "log.state", "log.write", "log.compact"),
          rung("log.backup").on(BELOW_LOG).on("log.file", "log.segment", "log.state"),
          rung("log")
              .on("time", "log.backup", "log.journal")
              .on(BELOW_LOG)
              .on("log.file", "log.segment", "log.recovery", "log.state")
              .on("log.read", "log.write", "log.compact", "log.repair"),
          rung("transaction").on(WORDS).on("result"),
          rung("group").on(WORDS).on("result").on("transaction"),
          rung("group.assignor").on(WORDS).on("group"),
          rung("group.classic").on(WORDS).on("result").on("group", "transaction"),
          rung("group.consumer")
              .on(WORDS)
              .on("result")
              .on("group", "group.assignor", "transaction")
              .using("com.google.re2j."),
          rung("group.nativeprotocol").on(WORDS).on("result").on("group", "group.assignor"),
          rung("topic").on(STORE).on("partition"),
          rung("security")
              .on(FORMATS)
              .on("text", "time", "result", "partition", "topic")
              .using("javax.net.ssl.", "javax.naming."),
          // These two know partitions by offset only: no file, path or position, no local store.
          rung("coordinator").on(FORMATS).on("result", "partition", "group", "transaction"),
          broker("broker.api"),
          broker("broker.data").on("broker.api"),
          broker("broker.topics").on("broker.api", "broker.data"),
          broker("broker.logs").on("broker.api", "broker.data"),
          broker("broker.groups").on("broker.api"),
          broker("broker.offsets").on("broker.groups"),
          broker("broker.wire").on("broker.api", "broker.data", "broker.topics"),
          broker("broker").on("broker"),
          rung("net.http")
              .on(ROOT)
              .on("text", "time")
              .using("javax.net.ssl.", "io.vertx.core.", "io.netty."),
          rung("net.memory").on("codec", "broker.api").using("io.netty."),
          rung("net")
              .on(STORE)
              .on("time", "partition", "security", "broker", "net")
              .using("javax.net.ssl.")
              .using("io.vertx.core.", "io.netty."),
          kafka("kafka"),
          // "kafka" also covers the sub-packages, which share translations.
          kafka("kafka.transaction").on("kafka").using("com.google.re2j."),
          kafka("kafka.data").on("kafka", "kafka.transaction"),
          kafka("kafka.group").on("kafka"),
          kafka("kafka.admin").on("kafka"),
          kafka("kafka.security").on("kafka"),
          rung(STUBS).using(GRPC).using(CDI).using("io.smallrye.mutiny."),
          rung("admin")
              .on("security", "net.http")
              .using("javax.net.ssl.")
              .on(STORE)
              .on(
                  "partition",
                  "log",
                  "group",
                  "transaction",
                  "topic",
                  "coordinator",
                  "broker",
                  STUBS)
              .using(GRPC)
              .using("com.google.rpc.", "grpc.health.v1.", "io.vertx.core.", "io.vertx.ext.web.")
              .using(CDI)
              .using("io.smallrye.mutiny.", "io.smallrye.common.annotation."),
          rung("ops")
              .on(STORE)
              .on("partition", "log", "group", "transaction", "topic", "coordinator", "broker")
              .using(CDI)
              .using("io.micrometer.core."),
          rung("app.settings")
              .on(STORE)
              .on("partition", "topic", "broker")
              .using(CDI)
              .using("io.smallrye.config."),
          rung("app")
              .on("time", "app.settings", "security")
              .on(STORE)
              .on(
                  "partition",
                  "log",
                  "group",
                  "transaction",
                  "topic",
                  "coordinator",
                  "broker",
                  "net",
                  "kafka",
                  "admin",
                  "ops")
              .using(CDI)
              .using("io.smallrye.config.", "io.vertx.core.", "io.micrometer.core.")
              .using("javax.security.auth.x500.")
              .using("org.jboss.logmanager.", "javax.net.ssl.", "com.sun.management."),
          rung("client")
              .on(WORDS)
              .on("record", "protocol")
              .using("javax.net.ssl.", "javax.security.auth.x500."),
          rung("bench.model").on(FORMATS).using("org.HdrHistogram.", "com.sun.management."),
          rung("bench.output")
              .on("text", "bench.model")
              .using("org.HdrHistogram.", "com.fasterxml.jackson."),
          rung("bench.process").on(WORDS).on("client", "bench.model"),
          rung("bench.load").on(FORMATS).on("client", "bench.model").using("com.sun.management."),
          rung("bench.floor").on("bench.model", "bench.load"),
          rung("bench.run").on(WORDS).on("client", "bench.model", "bench.process", "bench.load"),
          rung("bench").on(FORMATS).on(BENCH).on("bench.floor", "bench.run"),
          // In a process of its own, with java.desktop; nobody imports it.
          rung("bench.report").on("bench.model", "bench.output").using("org.knowm.xchart."),
          cli("cli.output"),
          cli("cli.option").on("cli.output"),
          cli("cli.command")
              .on("cli.output", "cli.option")
              .using("javax.net.ssl.", "io.netty.handler.ssl."),
          cli("cli.topic").on(CLI_SHARED),
          cli("cli.group").on(CLI_SHARED),
          cli("cli.transaction").on(CLI_SHARED),
          cli("cli.log").on(CLI_SHARED).on("log", "storage", "kafkabatch"),
          cli("cli.backup").on(CLI_SHARED).on("log.backup", "storage", "partition"),
          cli("cli.produce").on(CLI_SHARED),
          cli("cli.consume").on(CLI_SHARED),
          cli("cli.broker").on(CLI_SHARED),
          cli("cli.security").on(CLI_SHARED).using("javax.security.auth.x500."),
          cli("cli.bench").on(CLI_SHARED).on("bench"),
          cli("cli").on("cli"),
          rung("main")
              .on(STORE)
              .on(
                  "partition",
                  "log",
                  "group",
                  "transaction",
                  "topic",
                  "coordinator",
                  "broker",
                  "net",
                  "admin")
              .on("kafka", "ops", "app", "client", "bench", "cli", STUBS)
              .using(ANYTHING));

  /** Everything below {@code app} on the server's side: no thread, no clock, no framework's log. */
  private static final List<String> ENGINE =
      List.of(
          ROOT,
          "codec",
          "time",
          "record",
          "kafkabatch",
          "protocol",
          "storage",
          "result",
          "partition",
          "log",
          "group",
          "transaction",
          "topic",
          "coordinator",
          "broker",
          "net",
          "kafka",
          "admin",
          "security",
          "ops");

  /** Where files may be touched: the disk's own package, and the sender of file regions. */
  private static final List<String> MAY_TOUCH_FILES = List.of("storage", "net");

  private static final List<String> FILES =
      List.of(
          "java.nio.file.Files",
          "java.nio.channels.FileChannel",
          "java.io.File",
          "java.io.FileInputStream",
          "java.io.FileOutputStream",
          "java.io.FileReader",
          "java.io.FileWriter",
          "java.io.RandomAccessFile");

  private final String base;

  /**
   * @param base the package that holds the rungs, without a final dot
   */
  Ladder(String base) {
    this.base = base;
  }

  /** One line for each import, call or package that the table does not allow. */
  SortedSet<String> violations(JavaClasses classes) {
    SortedSet<String> found = new TreeSet<>();
    for (JavaClass from : classes) {
      if (!isOurs(from.getPackageName())) {
        continue;
      }
      Optional<Rung> rung = rungOf(from.getPackageName());
      if (rung.isEmpty()) {
        found.add("package " + from.getPackageName() + " has no row in the ladder");
        continue;
      }
      for (Dependency dependency : from.getDirectDependenciesFromSelf()) {
        JavaClass to = dependency.getTargetClass().getBaseComponentType();
        if (!to.isPrimitive() && !allows(rung.get(), to)) {
          found.add(rung.get().title() + " may not import " + to.getName() + ": " + topLevel(from));
        }
      }
      if (ENGINE.contains(rung.get().parent())) {
        ForbiddenCalls.madeBy(from)
            .forEach(call -> found.add(rung.get().title() + " may not call " + call));
      }
    }
    return found;
  }

  private boolean allows(Rung rung, JavaClass to) {
    String target = to.getPackageName();
    if (isOurs(target)) {
      Optional<Rung> other = rungOf(target);
      return other.isPresent()
          && (other.get().equals(rung)
              || rung.imports.contains(other.get().name)
              // The sub-packages of log are public only for each other.
              || (rung.imports.contains(other.get().parent())
                  && !other.get().parent().equals("log")));
    }
    if (ENGINE.contains(rung.parent())) {
      boolean file = FILES.contains(to.getName());
      if ((file && !MAY_TOUCH_FILES.contains(rung.name)) || target.equals("java.util.logging")) {
        return false;
      }
    }
    return target.startsWith("java.")
        || target.equals("org.jspecify.annotations")
        || rung.libraries.stream().anyMatch((target + ".")::startsWith);
  }

  private boolean isOurs(String packageName) {
    return packageName.equals(base) || packageName.startsWith(base + ".");
  }

  /** The row of a package is the longest name that is it or encloses it; the root has no inside. */
  private Optional<Rung> rungOf(String packageName) {
    String name = packageName.equals(base) ? ROOT : packageName.substring(base.length() + 1);
    if (name.equals(ROOT)) {
      return Optional.of(RUNGS.getFirst());
    }
    return RUNGS.stream()
        .filter(rung -> !rung.name.equals(ROOT))
        .filter(rung -> name.equals(rung.name) || name.startsWith(rung.name + "."))
        .max((a, b) -> Integer.compare(a.name.length(), b.name.length()));
  }

  private static String topLevel(JavaClass type) {
    return type.getEnclosingClass().map(Ladder::topLevel).orElse(type.getName());
  }

  private static Rung broker(String name) {
    return rung(name)
        .on(FORMATS)
        .on("result")
        .on("kafkabatch", "partition", "group", "transaction", "topic", "coordinator", "security");
  }

  private static Rung cli(String name) {
    return rung(name)
        .on(FORMATS)
        .on("text", "client", STUBS)
        .using(GRPC)
        .using("picocli.", "com.fasterxml.jackson.", "com.google.rpc.");
  }

  private static Rung kafka(String name) {
    return broker(name).on("text", "time", "broker", "net").using("org.apache.kafka.common.");
  }

  private static Rung rung(String name) {
    return new Rung(name, List.of(), List.of());
  }

  /** What one package may import: rungs by name, libraries by the start of their package. */
  private record Rung(String name, List<String> imports, List<String> libraries) {
    Rung on(String... more) {
      return new Rung(name, joined(imports, more), libraries);
    }

    Rung using(String... more) {
      return new Rung(name, imports, joined(libraries, more));
    }

    /** The top-level package. Its name in the table covers its sub-packages, except the stubs. */
    String parent() {
      return name.equals(STUBS) ? name : name.replaceFirst("\\..*", "");
    }

    String title() {
      return name.equals(ROOT) ? "the root" : name;
    }

    private static List<String> joined(List<String> some, String... more) {
      return Stream.concat(some.stream(), Arrays.stream(more)).toList();
    }
  }
}
