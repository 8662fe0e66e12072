package io.minikafka.broker.api;

import io.minikafka.result.Refusal;
import io.minikafka.result.Result;

/** The page size rule of every list call. */
public final class Paging {
  public static final int DEFAULT_PAGE_SIZE = 100;
  public static final int MAX_PAGE_SIZE = 1000;

  private Paging() {}

  /** The size to use: 0 means the default, and a size above the maximum is lowered. */
  public static Result<Integer> size(int asked) {
    return asked < 0
        ? Result.refused(
            Refusal.invalid("page_size", "page_size is %d, must be 0 or more".formatted(asked)))
        : Result.done(asked == 0 ? DEFAULT_PAGE_SIZE : Math.min(asked, MAX_PAGE_SIZE));
  }
}
