package io.minikafka.console.ui;

import java.util.List;

/**
 * Blocks that are refreshed together. It may be empty.
 *
 * @param id unique in the page
 */
public record Region(String id, String style, List<? extends Block> blocks) implements Block {
  public static Region stack(String id, List<? extends Block> blocks) {
    return new Region(id, "stack", blocks);
  }

  /** Side by side, if the window is wide enough. */
  public static Region row(String id, Block... blocks) {
    return new Region(id, "row", List.of(blocks));
  }

  @Override
  public String template() {
    return "region";
  }
}
