package io.minikafka.client;

/**
 * Hears what became of a record; exactly one of the two, exactly once. Runs on the client's own
 * thread (or, for a record that was refused at once, on the sender's), in the order the records of
 * a partition were sent. It must be short and must not block: it holds back the acknowledgements
 * behind it.
 *
 * <p>It may send, but that never waits for what this thread may have to bring: where {@link
 * Producer#send} would wait for memory the new record fails at once with {@link
 * BufferFullException}, and where it would wait for news of a topic with {@link NotSentException}.
 * Who sends again what failed does so better on a thread of its own. All this holds for what hangs
 * on the futures of {@code send}, too.
 */
public interface SendCallback {
  void acknowledged(Ack ack);

  void failed(MinikafkaException failure);
}
