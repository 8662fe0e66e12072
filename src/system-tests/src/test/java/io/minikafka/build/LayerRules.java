package io.minikafka.build;

import static java.util.Map.entry;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * What each package may import and call. The order of the packages is read from the table in
 * docs/internals/design.md. In the rules below, a name also covers its sub-packages.
 */
final class LayerRules {
  private static final String ROOT = "root";
  private static final String GRPC = "io.grpc com.google.protobuf com.google.common com.google.rpc";
  private static final String CDI = "jakarta io.quarkus org.eclipse.microprofile";

  /** Who may use which libraries, besides {@code java} and JSpecify. */
  private static final Map<String, String> LIBRARIES =
      Map.ofEntries(
          entry("protocol security net frontend app client cli", "javax"),
          entry("text", "org.apache.commons.io org.apache.commons.text"),
          entry("disk", "com.sun.nio.file"),
          entry("kafkabatch", "com.github.luben.zstd net.jpountz org.xerial.snappy"),
          entry(
              "bookkeeper",
              "org.apache.bookkeeper org.apache.zookeeper com.google.common io.netty.buffer"),
          entry("bucket.http", "javax okhttp3 okio"),
          entry("bucket.azure", "javax.crypto com.microsoft.aad.msal4j com.fasterxml.jackson"),
          entry("bucket.gcs", "com.google.auth com.google.api.client com.fasterxml.jackson"),
          entry("bucket.s3", "software.amazon.awssdk com.fasterxml.jackson.core"),
          entry("bookkeeper.peer", "javax io.netty"),
          entry("group.consumer frontend.kafka", "com.google.re2j"),
          entry("audit recordjson", "com.fasterxml.jackson.core"),
          entry("security", "org.jose4j"),
          entry("frontend.kafka", "org.apache.kafka.common"),
          entry("net", "io.vertx.core io.netty"),
          entry("app.tls", "io.netty.buffer io.netty.handler.ssl"),
          entry("admin.v1 frontend.grpc", GRPC + " " + CDI + " io.smallrye"),
          entry("frontend.grpc", "grpc.health.v1 io.vertx"),
          entry("monitoring app", CDI + " io.micrometer.core"),
          entry("monitoring", "io.micrometer.prometheus io.prometheus.client"),
          entry("app", "io.smallrye.config io.vertx org.jboss.logmanager com.sun.management"),
          entry("bench", "org.HdrHistogram com.fasterxml.jackson com.sun.management"),
          entry("broker.match", "com.google.re2j com.google.common com.fasterxml.jackson dev.cel"),
          entry(
              "registry.format broker.schema",
              "org.apache.avro com.google.protobuf com.google.type com.fasterxml.jackson com.squareup.wire com.networknt.schema kotlin"),
          entry("registry.rest", "com.fasterxml.jackson"),
          entry("registry.client", "javax com.fasterxml.jackson"),
          entry("frontend.registry", "jakarta io.vertx"),
          entry("frontend.http", "jakarta io.quarkus io.vertx com.fasterxml.jackson.core"),
          entry("frontend.jobs", "io.vertx io.netty.buffer com.fasterxml.jackson.core"),
          entry("console.sso", "com.nimbusds net.minidev.json javax"),
          entry("console.schemas", "com.github.difflib"),
          entry("console", GRPC + " jakarta io.vertx io.quarkus.qute com.fasterxml.jackson"),
          entry("bench.report", "org.knowm.xchart"),
          entry("cli.apply", "org.snakeyaml.engine"),
          entry("cli.importer", "org.apache.kafka"),
          entry("cli.command", "io.netty"),
          entry("cli", GRPC + " picocli com.fasterxml.jackson"));

  /** Imports that the order and the Maven modules would allow. */
  private static final Map<String, String> BANS =
      Map.ofEntries(
          entry("cli", "cluster bookkeeper transaction group topic coordinator"),
          // These know partitions by offset only, not by file.
          entry("transaction group security coordinator broker", "disk log"),
          entry("topic net frontend.kafka frontend.nativeprotocol", "log"),
          entry("transaction group", "directory partition"),
          entry("log cluster broker frontend monitoring", "bucket.provider"),
          // Only app knows whether the disk is replicated on ledgers.
          entry("security broker net frontend monitoring", "cluster bookkeeper"),
          entry("directory partition log transaction group topic coordinator", "protocol"),
          entry("group.classic group.consumer", "group.nativeprotocol"),
          entry("group.share", "group.nativeprotocol group.classic group.consumer"),
          entry("broker.data", "broker.append broker.fetch broker.share broker.session"),
          entry("broker.fetch broker.share", "broker.append"),
          entry("broker.records.scan", "broker.records.keys broker.records.search"),
          entry(
              "broker.records.scan broker.records.keys broker.records.search",
              "broker.records.resend"),
          entry("frontend.kafka", "frontend.nativeprotocol"),
          entry("frontend.grpc", "frontend.kafka frontend.nativeprotocol"),
          entry("frontend.kafka frontend.nativeprotocol", "frontend.http frontend.grpc"),
          entry("frontend.jobs frontend.registry", "frontend.grpc"),
          entry(
              "frontend.http frontend.grpc monitoring app cli main",
              "log.segment log.recovery log.journal log.state log.flush log.producer log.read log.write log.compact log.repair"));

  /** Only {@code bucket.provider} may import one of these, and none may import another. */
  private static final String PROVIDERS = "bucket.s3 bucket.azure bucket.gcs";

  /** Declarations, and codecs of stored data that need no broker, which no ban covers. */
  private static final Pattern NEVER_BANNED =
      Pattern.compile(".*\\.topic\\.(SettingKey.*|SettingSpec.*|SavedCatalog|SchedulePauses)");

  /** These receive their threads and clocks through constructors. */
  private static final String ENGINE =
      "root codec time record protocol disk kafkabatch caller result directory partition log cluster transaction group topic registry security coordinator broker net frontend monitoring";

  private static final String MAY_ACCESS_FILES = "disk net";
  private static final Pattern FILE_API =
      Pattern.compile(
          "java\\.(nio\\.file\\.Files|nio\\.channels\\.FileChannel|io\\.(RandomAccessFile|File(|InputStream|OutputStream|Reader|Writer)))");

  private final String base;
  private final List<String> order = new ArrayList<>(List.of(ROOT));

  /** Takes the package that holds the layers, so that the rules can be tested on bad examples. */
  LayerRules(String base) throws IOException {
    this.base = base;
    Files.readAllLines(Path.of("docs/internals/design.md")).stream()
        .dropWhile(line -> !line.startsWith("| Package |"))
        .takeWhile(line -> line.startsWith("|"))
        .flatMap(row -> Pattern.compile("`([\\w.]+)`").matcher(row.split("\\|", -1)[1]).results())
        .forEach(name -> order.add(name.group(1)));
  }

  SortedSet<String> violations(JavaClasses classes) {
    SortedSet<String> found = new TreeSet<>();
    Map<Map.Entry<String, JavaClass>, Boolean> allowed = new HashMap<>();
    for (JavaClass type : classes) {
      String from = ownName(type).orElseThrow();
      if (layer(from) < 0) {
        found.add("package " + from + " is not listed in docs/internals/design.md");
        continue;
      }
      for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
        JavaClass to = dependency.getTargetClass().getBaseComponentType();
        if (!to.isPrimitive() && !allowed.computeIfAbsent(entry(from, to), _ -> allows(from, to))) {
          found.add(from + " may not import " + to.getName() + ": " + type.getName());
        }
      }
      if (covers(ENGINE, from)) {
        ForbiddenCalls.madeBy(type).forEach(call -> found.add(from + " may not call " + call));
      }
    }
    return found;
  }

  private boolean allows(String from, JavaClass type) {
    Optional<String> own = ownName(type);
    if (own.isPresent()) {
      if ((covers(PROVIDERS, own.get())
              && !from.equals("bucket.provider")
              && !covers(own.get(), from))
          || (covers("bucket.http", own.get()) && !covers("bucket", from))) {
        return false;
      }
      return layer(own.get()) <= layer(from)
          && (!matches(BANS, from, own.get()) || NEVER_BANNED.matcher(type.getName()).matches());
    }
    String to = type.getPackageName();
    boolean accessesFiles =
        FILE_API.matcher(type.getName()).matches() && !covers(MAY_ACCESS_FILES, from);
    if (covers(ENGINE, from) && (accessesFiles || to.equals("java.util.logging"))) {
      return false;
    }
    return from.equals("main") || covers("java org.jspecify", to) || matches(LIBRARIES, from, to);
  }

  /** The position of the longest listed name that covers the package, or -1. */
  private int layer(String name) {
    return order.stream()
        .filter(listed -> covers(listed, name))
        .max(Comparator.comparingInt(String::length))
        .map(order::indexOf)
        .orElse(-1);
  }

  private Optional<String> ownName(JavaClass type) {
    String name = type.getPackageName();
    if (name.equals(base)) {
      return Optional.of(ROOT);
    }
    return covers(base, name) ? Optional.of(name.substring(base.length() + 1)) : Optional.empty();
  }

  private static boolean matches(Map<String, String> rules, String from, String to) {
    return rules.entrySet().stream()
        .anyMatch(rule -> covers(rule.getKey(), from) && covers(rule.getValue(), to));
  }

  private static boolean covers(String names, String name) {
    for (String one : names.split(" ", -1)) {
      if (name.startsWith(one)
          && (name.length() == one.length() || name.charAt(one.length()) == '.')) {
        return true;
      }
    }
    return false;
  }
}
