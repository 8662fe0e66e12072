package io.minikafka.it.isolation;

/** The mistakes of an application. Each front end must say how its clients make each of them. */
enum Misbehaviour {
  WRONG_PASSWORD,
  SLOW_SENDERS,
  SLOW_READERS,
  IDLE_WAITS,
  LEAKED_CONNECTIONS,
  UNACKNOWLEDGED_WORK
}
