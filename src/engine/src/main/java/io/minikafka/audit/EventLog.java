package io.minikafka.audit;

import io.minikafka.result.Refusal;
import java.util.List;
import java.util.Optional;

/** Stores encoded events. */
interface EventLog {
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Entry(long timeMs, byte[] json) {
    static Entry of(AuditEvent event) {
      return new Entry(event.time().toEpochMilli(), EventJson.write(event));
    }
  }

  /** Blocks until all are durable. After an error, they may be stored all the same. */
  Optional<Refusal> append(Category category, List<Entry> entries);

  /** Why appends fail until a repair or restart. Never blocks. */
  Optional<String> whyOffline(Category category);
}
