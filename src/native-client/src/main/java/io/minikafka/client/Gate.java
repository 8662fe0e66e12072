package io.minikafka.client;

/**
 * Lets a group subscription control when the fetch loop may return records. The loop consults it in
 * every iteration. Used only by the polling thread.
 */
interface Gate {
  /** The gate of a manual assignment, which is always open. */
  Gate OPEN =
      new Gate() {
        @Override
        public boolean update() {
          return true;
        }

        @Override
        public boolean isOpen() {
          return true;
        }
      };

  /** Applies pending assignment changes, and returns whether records may be read. */
  boolean update();

  /** Whether the records just read may still be returned. If not, they must be discarded. */
  boolean isOpen();
}
