package io.minikafka.transaction;

/** A producer id and one of its epochs. */
public record ProducerEpoch(long id, short epoch) {
  public static final ProducerEpoch NONE = new ProducerEpoch(-1, (short) -1);

  /** Whether the next epoch needs a new id. The highest epoch is reserved for fencing. */
  public boolean isLast() {
    return epoch >= Short.MAX_VALUE - 1;
  }

  boolean isReserved() {
    return epoch == Short.MAX_VALUE;
  }

  ProducerEpoch bumped() {
    return new ProducerEpoch(id, (short) (epoch + 1));
  }

  ProducerEpoch next(long spareId) {
    return isLast() ? new ProducerEpoch(spareId, (short) 0) : bumped();
  }
}
