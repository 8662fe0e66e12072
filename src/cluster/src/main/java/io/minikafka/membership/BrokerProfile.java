package io.minikafka.membership;

import io.minikafka.directory.StoredFormat;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/**
 * What a broker registers about itself. It does not change while the process runs.
 *
 * @param formats the highest version of each format that it reads
 * @param dataPorts the ports that it opens as the leader; empty if unknown
 * @param advertised the address that it gives to clients; empty if that depends on the connection
 * @param fileTableBytes the heap that limits the number of files it can hold; 0 if unknown
 * @param settingsChecksum of its {@link SharedSettings}
 * @param nodeId that it reports to Kafka clients; empty if unknown
 */
public record BrokerProfile(
    String version,
    Map<StoredFormat, Integer> formats,
    Set<Integer> dataPorts,
    String advertised,
    long fileTableBytes,
    String settingsChecksum,
    OptionalInt nodeId) {

  public boolean reads(StoredFormat format, int formatVersion) {
    return formats.getOrDefault(format, 0) >= formatVersion;
  }
}
