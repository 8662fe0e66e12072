package io.minikafka.cluster.member;

import io.minikafka.directory.StoredFormat;
import io.minikafka.membership.BrokerProfile;
import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.BrokerStatus.Role;
import io.minikafka.membership.node.NodeReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.stream.Collectors;

/** Converts between a broker's status and the fields of its registration. */
public final class Registrations {
  private Registrations() {}

  /**
   * The leader first.
   *
   * @param entries by address
   * @param nowMs by the clock that has stamped the entries
   */
  public static List<BrokerStatus> brokers(
      Map<String, NodeReport.Entry> entries, Optional<String> elected, Optional<Long> nowMs) {
    List<BrokerStatus> brokers = new ArrayList<>();
    entries.forEach((address, entry) ->
        brokers.add(parse(address, entry, elected.equals(Optional.of(address)), nowMs)));
    brokers.sort(Comparator.comparing(BrokerStatus::role).thenComparing(BrokerStatus::address));
    return brokers;
  }

  /** A report may be a few seconds old, so the election decides who leads. */
  private static BrokerStatus parse(
      String address, NodeReport.Entry entry, boolean elected, Optional<Long> nowMs) {
    Properties fields = entry.fields();
    String role = fields.getProperty("role");
    BrokerProfile profile = profile(fields);
    if (elected) {
      return new BrokerStatus(
          address,
          Role.LEADER.name().equals(role) ? Role.LEADER : Role.TAKING_OVER,
          0,
          entry.report().reason(),
          profile);
    }
    boolean stale = nowMs.filter(entry.report()::isStale).isPresent();
    return new BrokerStatus(
        address,
        Role.STANDBY.name().equals(role) && !stale ? Role.STANDBY : Role.JOINING,
        Long.parseLong(fields.getProperty("lag-ms", "0")),
        stale ? "it has stopped reporting its health" : entry.report().reason(),
        profile);
  }

  private static BrokerProfile profile(Properties fields) {

    Map<StoredFormat, Integer> formats = new EnumMap<>(StoredFormat.class);
    for (StoredFormat format : StoredFormat.values()) {
      formats.put(format, Integer.valueOf(fields.getProperty("format." + format.text(), "0")));
    }
    return new BrokerProfile(
        fields.getProperty("version", "unknown"),
        formats,
        Arrays.stream(fields.getProperty("data-ports", "").split(","))
            .filter(port -> !port.isEmpty())
            .map(Integer::valueOf)
            .collect(Collectors.toSet()),
        fields.getProperty("advertised", ""),
        Long.parseLong(fields.getProperty("file-table-bytes", "0")),
        fields.getProperty("settings-checksum", ""),
        fields.containsKey("node-id")
            ? OptionalInt.of(Integer.parseInt(fields.getProperty("node-id")))
            : OptionalInt.empty());
  }

  public static Properties fields(BrokerStatus self) {
    BrokerProfile profile = self.profile();
    Properties fields = new Properties();
    fields.setProperty("role", self.role().name());
    fields.setProperty("lag-ms", Long.toString(self.lagMs()));
    fields.setProperty("version", profile.version());
    profile
        .formats()
        .forEach(
            (format, version) -> fields.setProperty("format." + format.text(), version.toString()));
    fields.setProperty(
        "data-ports",
        profile.dataPorts().stream().map(String::valueOf).collect(Collectors.joining(",")));
    fields.setProperty("advertised", profile.advertised());
    fields.setProperty("file-table-bytes", Long.toString(profile.fileTableBytes()));
    fields.setProperty("settings-checksum", profile.settingsChecksum());
    profile.nodeId().ifPresent(id -> fields.setProperty("node-id", Integer.toString(id)));
    return fields;
  }
}
