package io.minikafka.console.view;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Reads all pages of a list call, so that a table can sort and filter by any column. */
final class Listing {
  /** The largest that the services allow. */
  static final int PAGE_SIZE = 1000;

  private Listing() {}

  /**
   * @param call takes the page token
   */
  static <R, T> List<T> all(
      Function<String, R> call, Function<R, List<T>> items, Function<R, String> nextToken) {
    List<T> all = new ArrayList<>();
    String token = "";
    do {
      R page = call.apply(token);
      all.addAll(items.apply(page));
      token = nextToken.apply(page);
    } while (!token.isEmpty());
    return all;
  }
}
