package io.minikafka.limit;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the largest family of a changing set of names. Finding it reads every name, and a full
 * limit needs it for each request. It is therefore found again only after about 3% of the set have
 * changed, which costs a constant time for each change.
 */
public final class LargestFamily {
  private static final int NAMES_PER_CHANGE = 32;

  private final Supplier<NameFamily> search;
  private @Nullable NameFamily family;
  private long changes;

  public LargestFamily(Supplier<NameFamily> search) {
    this.search = search;
  }

  /** Call when a name is added or removed, or its weight changes. */
  public void changed() {
    changes++;
  }

  public NameFamily get() {
    if (family == null || changes > family.total() / NAMES_PER_CHANGE) {
      family = search.get();
      changes = 0;
    }
    return family;
  }
}
