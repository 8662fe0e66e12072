package io.minikafka;

/**
 * Signals back-pressure from a limited resource. A component checks {@link #exceeded} before it
 * accepts more input, and stops reading its source while the limit is exceeded. Thread-safe.
 */
public interface Pressure {
  /** Never applies back-pressure. */
  Pressure NONE =
      new Pressure() {
        @Override
        public boolean exceeded() {
          return false;
        }

        @Override
        public void whenRelieved(Runnable work) {
          work.run();
        }
      };

  boolean exceeded();

  /**
   * Runs {@code work} once, as soon as usage is within the limit, which may be immediately.
   * Deferred work runs on the thread that relieves the pressure, so it must be short and never
   * block.
   */
  void whenRelieved(Runnable work);
}
