import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/**
 * Applies topic "transfers" (key "FROM TO", value the amount) and writes every new balance to
 * "balances". Arguments: broker address, state directory, further settings as NAME=VALUE.
 */
public final class Transfers {
  public static void main(String[] args) {
    StreamsBuilder builder = new StreamsBuilder();
    builder.<String, Long>stream("transfers")
        .flatMap((accounts, amount) ->
            List.of(
                KeyValue.pair(accounts.split(" ")[0], -amount),
                KeyValue.pair(accounts.split(" ")[1], amount)))
        .groupByKey()
        .reduce(
            Long::sum,
            Materialized.<String, Long>as(Stores.inMemoryKeyValueStore("accounts"))
                .withCachingDisabled())
        .toStream()
        .to("balances");

    Properties config = new Properties();
    config.put("bootstrap.servers", args[0]);
    config.put("state.dir", args[1]);
    config.put("application.id", "bank");
    config.put("processing.guarantee", "exactly_once_v2");
    config.put("default.key.serde", Serdes.StringSerde.class);
    config.put("default.value.serde", Serdes.LongSerde.class);
    // Sends records early, so that a kill usually finds an open transaction in the log.
    config.put("producer.linger.ms", 5);
    // These shorten the recovery from each kill.
    config.put("main.consumer.group.instance.id", "teller");
    config.put("producer.transaction.timeout.ms", 4000);
    config.put("consumer.heartbeat.interval.ms", 500);
    config.put("consumer.fetch.max.wait.ms", 100);
    config.put("reconnect.backoff.max.ms", 200);
    config.put("retry.backoff.max.ms", 200);
    for (int i = 2; i < args.length; i++) {
      String[] setting = args[i].split("=", 2);
      config.put(setting[0], setting[1]);
    }
    // There is no exception handler: an error that Streams treats as fatal must fail the test.
    new KafkaStreams(builder.build(), config).start();
  }
}
