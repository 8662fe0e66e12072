package io.minikafka.cli.storage;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code minikafka storage}. The launcher hands this command to the storage node's program, which
 * parses its flags with this class. The broker's program only has it for help and completion.
 */
@Command(
    name = "storage",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Run a storage node of a cluster until SIGTERM or Ctrl-C.",
    footer = {
      "",
      "See docs/operate/cluster.md.",
      "",
      "Examples:",
      "  minikafka storage --id 1 --peers s1,s2,s3 --data-dir /data --bootstrap --tls-cert s1.crt --tls-key s1.key --tls-ca ca.crt",
      "  minikafka storage --id 4 --peers s1,s2,s3,s4 --data-dir /data --tls-cert s4.crt --tls-key s4.key --tls-ca ca.crt"
    })
public final class StorageCommand implements Callable<Integer> {
  @Option(
      names = "--id",
      paramLabel = "N",
      required = true,
      description = "This node's position in --peers, from 1.")
  public int id;

  @Option(
      names = "--peers",
      paramLabel = "HOST[:PORT],...",
      required = true,
      description =
          "The storage nodes, at least three. Each uses its port (default 2181) and the next "
              + "three. The first three also run ZooKeeper and must be the same on every node.")
  public String peers;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      required = true,
      description = "Data directory.")
  public Path dataDir;

  @Option(
      names = "--bootstrap",
      description =
          "Create a new cluster. Only for its first start. Needs TLS, --peers on loopback, or --host.")
  public boolean bootstrap;

  @Option(
      names = "--host",
      paramLabel = "ADDRESS",
      description = "Listen address: this node's address in --peers (the default), or 0.0.0.0.")
  public @Nullable String host;

  @Option(
      names = "--http-port",
      paramLabel = "PORT",
      description =
          "Serve /q/health/live, /q/health/ready and /q/metrics in plain HTTP. A node is ready "
              + "when it has a quorum and all its data, and is writable.")
  public @Nullable Integer httpPort;

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description =
          "This node's PEM certificate chain, or a PKCS #12 or JKS store. Turns on mutual TLS.")
  public @Nullable Path tlsCert;

  @Option(names = "--tls-key", paramLabel = "FILE", description = "The certificate's PEM key.")
  public @Nullable Path tlsKey;

  @Option(
      names = "--tls-password-file",
      paramLabel = "FILE",
      description = "File with that store's password.")
  public @Nullable Path tlsPasswordFile;

  @Option(
      names = "--tls-ca",
      paramLabel = "FILE",
      description = "PEM file or store with the CAs of all brokers and storage nodes.")
  public @Nullable Path tlsCa;

  @Option(
      names = "--tls-ca-password-file",
      paramLabel = "FILE",
      description = "File with that store's password.")
  public @Nullable Path tlsCaPasswordFile;

  @Option(
      names = "-D",
      paramLabel = "NAME=VALUE",
      description = "Override a setting of an engine, as bookie.NAME or zookeeper.NAME.")
  public Map<String, String> overrides = new LinkedHashMap<>();

  @Option(names = "--verbose", description = "Print the full logs of ZooKeeper and BookKeeper.")
  public boolean verbose;

  @Spec CommandSpec spec;

  @Override
  public Integer call() {
    spec.commandLine()
        .getErr()
        .println(
            "minikafka storage: the storage node is not installed; use the minikafka-storage "
                + "archive, or build it with ./mvnw package -DskipTests -Pcluster");
    return ExitCode.SOFTWARE;
  }
}
