package io.minikafka.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * TLS and a user with ACLs, and how each program is told to use them. The superuser has the same
 * password.
 */
@NullMarked
record Security(Certificate certificate, String password, Path passwordFile) {
  static final String USER = "bench";

  /** The default of the command line. */
  private static final String MECHANISM = "SCRAM-SHA-256";

  /** An access check should not find the only ACL. */
  private static final int OTHER_ACLS = 200;

  static Security create(Path directory) throws IOException, InterruptedException {
    String password = UUID.randomUUID().toString();
    Path file = Files.writeString(Files.createTempFile(directory, "password", ""), password);
    return new Security(Certificate.create(directory), password, file);
  }

  List<String> serveFlags() {
    List<String> flags = new ArrayList<>(certificate.serveFlags());
    flags.add("-Dminikafka.security.enabled=true");
    flags.add("-Dminikafka.security.admin-password-file=" + passwordFile);
    return flags;
  }

  /** A file for {@code apply} that lets the user work with the names that have this prefix. */
  String accessFile(String prefix) {
    String others =
        IntStream.range(0, OTHER_ACLS)
            .mapToObj("  - {principal: team%1$d, topic: team%1$d, operations: [read]}\n"::formatted)
            .collect(Collectors.joining());
    return """
    users:
      - {name: %1$s, passwordFile: "%2$s"}
    acls:
      - {principal: %1$s, topic: %3$s, prefixed: true, operations: [all]}
      - {principal: %1$s, topic: dlq.%3$s, prefixed: true, operations: [all]}
      - {principal: %1$s, group: %3$s, prefixed: true, operations: [all]}
      - {principal: %1$s, cluster: true, operations: [describe, describe-configs]}
    %4$s\
    """
        .formatted(USER, passwordFile, prefix, others);
  }

  Map<String, String> userVariables() {
    return Map.of(
        "MINIKAFKA_CA_FILE", certificate.cert().toString(),
        "MINIKAFKA_USER", USER,
        "MINIKAFKA_PASSWORD_FILE", passwordFile.toString());
  }

  /** Overrides {@link #userVariables}. */
  Map<String, String> superuserVariables() {
    return Map.of("MINIKAFKA_USER", "admin");
  }

  /** The value of HTTP's header Authorization. */
  String basicCredentials() {
    return "Basic " + Base64.getEncoder().encodeToString((USER + ":" + password).getBytes(UTF_8));
  }

  List<String> kcatFlags() {
    return Stream.of(
            "security.protocol=SASL_SSL",
            "ssl.ca.location=" + certificate.cert(),
            "sasl.mechanism=" + MECHANISM,
            "sasl.username=" + USER,
            "sasl.password=" + password)
        .flatMap(setting -> Stream.of("-X", setting))
        .toList();
  }

  Map<String, String> kafkaClientConfig() {
    Map<String, String> config = new HashMap<>(certificate.kafkaClientConfig());
    config.put("security.protocol", "SASL_SSL");
    config.put("sasl.mechanism", MECHANISM);
    config.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required"
            + " username=\"%s\" password=\"%s\";".formatted(USER, password));
    return config;
  }
}
