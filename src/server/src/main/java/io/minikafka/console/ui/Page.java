package io.minikafka.console.ui;

import io.minikafka.text.Printable;
import java.util.ArrayList;
import java.util.List;

/** A view's heading and content. {@link Layout} adds the navigation. */
public final class Page implements Response {
  private final String title;
  private final List<Link> parents = new ArrayList<>();
  private final List<Cell> badges = new ArrayList<>();
  private final List<Link> actions = new ArrayList<>();
  private final List<Link> tabs = new ArrayList<>();
  private final List<Block> blocks = new ArrayList<>();
  private boolean live;

  public Page(String title) {
    this.title = Printable.of(title);
  }

  /** Adds a breadcrumb. */
  public Page under(String label, Url url) {
    parents.add(Link.to(label, url));
    return this;
  }

  public Page badge(Cell badge) {
    badges.add(badge);
    return this;
  }

  public Page action(Link action) {
    actions.add(action);
    return this;
  }

  public Page tab(String label, Url url) {
    tabs.add(Link.to(label, url));
    return this;
  }

  public Page add(Block block) {
    blocks.add(block);
    return this;
  }

  /** Has the browser reload the elements with {@code data-live} every few seconds. */
  public Page refreshing() {
    live = true;
    return this;
  }

  public String title() {
    return title;
  }

  public List<Link> parents() {
    return parents;
  }

  public List<Cell> badges() {
    return badges;
  }

  public List<Link> actions() {
    return actions;
  }

  List<Link> tabs() {
    return tabs;
  }

  public List<Block> blocks() {
    return blocks;
  }

  public boolean live() {
    return live;
  }
}
