package io.minikafka.group;

import io.minikafka.group.config.GroupConfig;
import io.minikafka.transaction.TransactionLimits;

/** Limits like the default settings, with ample memory. */
public final class TestLimits {
  public static final GroupLimits GROUPS =
      new GroupLimits(
          10_000,
          0,
          1_000,
          1_000,
          200,
          4096,
          100,
          1_800_000,
          50,
          604_800_000,
          20,
          1L << 30,
          false,
          GroupConfig.DEFAULT);
  public static final TransactionLimits TRANSACTIONS =
      new TransactionLimits(100_000, 900_000, 604_800_000);

  private TestLimits() {}
}
