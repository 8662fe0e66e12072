package io.minikafka.console.schedule;

import io.minikafka.console.ui.Block;
import java.util.List;

/**
 * The part of a page or dialog that a stream fills.
 *
 * @param update whether it replaces the part with this id
 * @param status empty at the end
 */
record Progress(String id, boolean update, String status, List<? extends Block> results)
    implements Block {
  static Progress initial(String id, String status) {
    return new Progress(id, false, status, List.of());
  }

  Progress running(String text) {
    return new Progress(id, true, text, List.of());
  }

  Progress done(List<? extends Block> blocks) {
    return new Progress(id, true, "", blocks);
  }

  @Override
  public String template() {
    return "job-progress";
  }
}
