package io.minikafka.limit;

import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A limit that is full or nearly so.
 *
 * @param used the share that is in use; at 1 the limit refuses or evicts
 */
public record LimitUse(double used, Holder holder) {
  /** As in the alerts in deploy/k8s. */
  public static final double HIGH = 0.9;

  /** Looks for the holder only if the use is high, because that reads everything in the limit. */
  public static Stream<LimitUse> ifHigh(double used, Supplier<Holder> holder) {
    return used > HIGH ? Stream.of(new LimitUse(used, holder.get())) : Stream.empty();
  }
}
