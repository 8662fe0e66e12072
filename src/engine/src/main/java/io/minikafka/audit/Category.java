package io.minikafka.audit;

/**
 * The partitions of the trail. Each has its own size limit and queue, so events of one category
 * never push out those of another.
 */
enum Category {
  /** Administrative changes. */
  CHANGES(0),
  /** Logins to the console, and records that were read or written with the admin API. */
  ACCESS(1),
  /** Summaries of failed logins and denials. */
  DENIALS(2),
  /**
   * What applications repeat all day, summaries of failed changes, and what exceeds a user's
   * allowance.
   */
  ROUTINE(3),
  /** Changes that the ACLs of an ordinary producer or consumer allow it to repeat. */
  APPLICATIONS(4);

  final int partition;

  Category(int partition) {
    this.partition = partition;
  }
}
