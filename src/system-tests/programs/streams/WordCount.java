import java.util.List;
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.KeyValueStore;

/** Counts the words of topic "lines" into "counts". Arguments: broker address, state directory. */
public final class WordCount {
  public static void main(String[] args) {
    StreamsBuilder builder = new StreamsBuilder();
    builder.stream("lines", Consumed.with(Serdes.String(), Serdes.String()))
        .flatMapValues(line -> List.of(line.split(" ")))
        .groupBy((key, word) -> word, Grouped.with("words", Serdes.String(), Serdes.String()))
        // With caching, results appear only at each commit, 30 seconds apart.
        .count(
            Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as("totals")
                .withCachingDisabled())
        .toStream()
        .mapValues((word, count) -> word + "=" + count)
        .to("counts", Produced.with(Serdes.String(), Serdes.String()));
    var config =
        Map.of("bootstrap.servers", args[0], "application.id", "wordcount", "state.dir", args[1]);
    KafkaStreams streams = new KafkaStreams(builder.build(), new StreamsConfig(config));
    Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
    streams.start();
  }
}
