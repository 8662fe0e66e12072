package io.minikafka.main;

import java.util.Optional;

/** The flags of {@code serve}, in the order of its help. Each is short for one setting. */
enum ServeFlag {
  DATA_DIR("--data-dir", "DIR", "minikafka.data-dir", "Data directory. Default: ./minikafka-data."),
  HOST(
      "--host",
      "ADDRESS",
      "minikafka.host",
      "Listen address for both ports. Default: localhost. With security or in the image, it is 0.0.0.0, which means all IPv4 and IPv6 addresses."),
  PORT("--port", "N", "minikafka.port", "Data port; 0 picks a free port. Default: 9092."),
  HTTP_PORT(
      "--http-port",
      "N",
      "quarkus.http.port",
      "Port for the console, the schema registry, gRPC, metrics and health; 0 picks a free port. Default: 8080."),
  CLUSTER(
      "--cluster",
      "HOST[:PORT],...|URL",
      "minikafka.cluster.peers",
      "Keep all data on these storage nodes, or in this bucket (s3://, az:// or gs://); the data directory becomes a cache."),
  BUCKET(
      "--bucket",
      "URL",
      "minikafka.bucket.url",
      "Move old segments to this bucket (s3://, az:// or gs://NAME/PREFIX), and back up everything else there every minute."),
  SEGMENT_BYTES(
      "--segment-bytes",
      "BYTES",
      "minikafka.log.segment-bytes",
      "Size at which a segment rolls. Default: 67108864."),
  INDEX_INTERVAL(
      "--index-interval",
      "BYTES",
      "minikafka.log.index-interval-bytes",
      "Log bytes between index entries. Default: 4096."),
  RETENTION_BYTES(
      "--retention-bytes",
      "BYTES",
      "minikafka.log.retention-bytes",
      "Size limit per partition. Default: -1 (no limit)."),
  RETENTION_MS(
      "--retention-ms",
      "MS",
      "minikafka.log.retention-ms",
      "Minimum time to keep a record. Default: -1 (no limit)."),
  FLUSH(
      "--flush",
      "POLICY",
      "minikafka.log.flush-policy",
      "Flush policy: none, interval, or commit (acknowledge after fsync). Default: commit.");

  final String option;
  final String label;
  final String setting;

  /** Repeats the default, so that printing help does not load the config library. */
  final String help;

  ServeFlag(String option, String label, String setting, String help) {
    this.option = option;
    this.label = label;
    this.setting = setting;
    this.help = help;
  }

  static Optional<ServeFlag> of(String option) {
    for (ServeFlag flag : values()) {
      if (flag.option.equals(option)) {
        return Optional.of(flag);
      }
    }
    return Optional.empty();
  }
}
