package io.minikafka.frontend.kafka;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;

/** The APIs that the broker serves and advertises. Filled by one thread, then read by any. */
public final class ApiTable {
  private final Map<Short, KafkaApi<?>> apis = new TreeMap<>();
  private final KafkaBroker broker;

  /** Starts with the handshakes only. */
  public ApiTable(KafkaBroker broker) {
    this.broker = broker;
    add(ApiVersionsRequestData::new, 0, 5, new ApiVersionsHandler(this));
    add(SaslHandshakeRequestData::new, 0, 1, SaslHandler::handshake);
    add(SaslAuthenticateRequestData::new, 0, 2, SaslHandler::authenticate);
  }

  /** The versions are explicit so that upgrading kafka-clients advertises nothing new. */
  public <Q extends ApiMessage> void add(
      Supplier<Q> newRequest, int minVersion, int maxVersion, KafkaHandler<Q> handler) {
    Q sample = newRequest.get();
    String name = sample.getClass().getSimpleName().replace("RequestData", "");
    if (minVersion < sample.lowestSupportedVersion()
        || maxVersion > sample.highestSupportedVersion()) {
      throw new IllegalArgumentException(
          "kafka-clients has only versions %d to %d of %s"
              .formatted(sample.lowestSupportedVersion(), sample.highestSupportedVersion(), name));
    }
    var api =
        new KafkaApi<>(
            sample.apiKey(),
            name,
            (short) minVersion,
            (short) maxVersion,
            firstFlexibleVersion(sample),
            newRequest,
            handler);
    if (apis.putIfAbsent(api.key(), api) != null) {
      throw new IllegalArgumentException(name + " is registered twice");
    }
  }

  /** Finds the first version that accepts a tag. Asking ApiKeys would load every message class. */
  private static short firstFlexibleVersion(ApiMessage sample) {
    sample.unknownTaggedFields().add(new RawTaggedField(Short.MAX_VALUE, new byte[0]));
    short version = sample.lowestSupportedVersion();
    while (version <= sample.highestSupportedVersion()) {
      try {
        sample.size(new ObjectSerializationCache(), version);
        break;
      } catch (UnsupportedVersionException notFlexible) {
        version++;
      }
    }
    return version;
  }

  /** In the order of their keys. */
  public List<KafkaApi<?>> apis() {
    return List.copyOf(apis.values());
  }

  @Nullable KafkaApi<?> api(short key) {
    return apis.get(key);
  }

  KafkaBroker broker() {
    return broker;
  }
}
