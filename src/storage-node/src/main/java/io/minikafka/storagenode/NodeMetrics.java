package io.minikafka.storagenode;

import io.minikafka.bookkeeper.peer.PeerTls;
import io.minikafka.text.output.ProcessOutput;
import java.io.File;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Optional;

/** A storage node's metrics in Prometheus's text format. */
final class NodeMetrics {
  private static final String PREFIX = "minikafka_storage_node_";

  /** What the node's main thread last saw. */
  record State(boolean ready, boolean hasQuorum, boolean readOnly, boolean awaitingConsent) {}

  private final StringBuilder text = new StringBuilder();

  private NodeMetrics() {}

  static String of(
      State state, Bookie.Usage usage, WriteStats writes, Path dataDir, Optional<PeerTls> tls) {
    File volume = dataDir.toFile();
    NodeMetrics out = new NodeMetrics();
    out.flag("ready", "1 while /q/health/ready is up", state.ready);
    out.flag("zookeeper_quorum", "1 while it is connected to a ZooKeeper quorum", state.hasQuorum);
    out.flag("read_only", "1 while the bookie refuses writes", state.readOnly);
    out.flag("awaiting_consent", "1 while an operator must accept a loss", state.awaitingConsent);
    out.gauge("refill_ledgers", "Ledgers that it has yet to check or copy", usage.unchecked());
    out.gauge("ledgers", "Ledgers on this node", usage.ledgers());
    out.gauge("disk_free_bytes", "Free space on its volume", volume.getUsableSpace());
    out.gauge("disk_total_bytes", "Size of its volume", volume.getTotalSpace());
    if (tls.isPresent()) {
      out.gauge(
          "certificate_expiry_timestamp_seconds",
          "Unix time at which its certificate or the CA of that expires",
          Collections.min(tls.get().certificates().values()).getEpochSecond());
    }
    out.family(PREFIX + "written_bytes_total", "counter", "Bytes of entries received")
        .sample(PREFIX + "written_bytes_total", writes.bytes().sum());
    out.family(PREFIX + "write_seconds", "summary", "Time from receiving an entry to its fsync")
        .sample(PREFIX + "write_seconds_count", writes.entries().sum())
        .sample(PREFIX + "write_seconds_sum", writes.nanos().sum() / 1e9);
    String dropped = PREFIX + "output_dropped_lines_total";
    out.family(dropped, "counter", "Log lines dropped because the output stalled or failed")
        .sample(dropped, ProcessOutput.droppedLines());
    Runtime jvm = Runtime.getRuntime();
    out.family("jvm_memory_used_bytes", "gauge", "Used memory")
        .sample("jvm_memory_used_bytes{area=\"heap\"}", jvm.totalMemory() - jvm.freeMemory());
    out.family("jvm_memory_max_bytes", "gauge", "Memory limit")
        .sample("jvm_memory_max_bytes{area=\"heap\"}", jvm.maxMemory());
    return out.text.toString();
  }

  private void flag(String name, String help, boolean value) {
    gauge(name, help, value ? 1 : 0);
  }

  private void gauge(String name, String help, long value) {
    family(PREFIX + name, "gauge", help).sample(PREFIX + name, value);
  }

  private NodeMetrics family(String name, String type, String help) {
    text.append("# HELP %s %s\n# TYPE %s %s\n".formatted(name, help, name, type));
    return this;
  }

  private NodeMetrics sample(String name, Number value) {
    text.append(name).append(' ').append(value).append('\n');
    return this;
  }
}
