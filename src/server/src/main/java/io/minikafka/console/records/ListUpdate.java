package io.minikafka.console.records;

import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Block;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change to the list of records while a search or live tail runs.
 *
 * @param swap where the rows go: {@code innerHTML}, {@code afterbegin} or {@code beforeend}
 * @param skipped added to the earlier ones
 * @param notes replace the earlier ones, unless there are none
 * @param end shown below the rows
 */
record ListUpdate(
    String swap,
    List<RecordRow> rows,
    Status status,
    List<Alert> skipped,
    List<Alert> notes,
    @Nullable Block end)
    implements Block {

  /**
   * @param running shown while the stream runs
   * @param stopped shown once it has ended
   * @param percent negative for no progress bar
   */
  record Status(String running, String stopped, long percent) {}

  /** Whether the list is replaced. */
  public boolean clears() {
    return swap.equals("innerHTML");
  }

  public boolean hasProgress() {
    return status.percent >= 0;
  }

  @Override
  public String template() {
    return "record-update";
  }
}
