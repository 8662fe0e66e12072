package io.minikafka.bench.load;

import io.minikafka.TopicPartition;
import io.minikafka.bench.model.Lane;
import io.minikafka.bench.model.Limit;
import io.minikafka.bench.model.ProduceShape;
import io.minikafka.bench.model.RecordValues;
import io.minikafka.client.ClientSettings;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Partitions that are filled with records for read benchmarks. The records are written without a
 * flush, so that they are in the page cache.
 *
 * @param ends the offset after each partition's last record
 */
public record PreloadedPartitions(
    int recordBytes, List<Lane> lanes, Map<TopicPartition, Long> ends) {
  private static final int BATCH_BYTES = 1 << 20;
  private static final int IN_FLIGHT = 4;

  /**
   * @param bytes how much to write to each partition
   */
  public static PreloadedPartitions of(
      ClientSettings client, List<Lane> lanes, int recordBytes, long bytes) throws IOException {
    long entryBytes = RecordValues.entryBytes(recordBytes);
    int batchRecords = Math.clamp(BATCH_BYTES / entryBytes, 1, 10_000);
    ProduceShape shape = new ProduceShape(recordBytes, batchRecords, IN_FLIGHT);
    Map<TopicPartition, Long> ends = new HashMap<>();
    for (Lane lane : lanes) {
      try (RawProduce load = new RawProduce(client, lane, shape)) {
        ends.put(lane.topicPartition(), load.run(new Limit(Long.MAX_VALUE, bytes)).records());
      }
    }
    return new PreloadedPartitions(recordBytes, lanes, ends);
  }
}
