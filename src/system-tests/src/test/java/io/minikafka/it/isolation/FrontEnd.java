package io.minikafka.it.isolation;

import java.util.Optional;

/** The healthy and the faulty clients of one front end. */
interface FrontEnd {
  /** The package that serves it, under {@code io.minikafka}. */
  String mainPackage();

  /** Logs in as the healthy user. */
  Application connect() throws Exception;

  /** Empty if the protocol gives no occasion for this mistake. */
  Optional<Crowd> misbehave(Misbehaviour mistake);

  /** A healthy application. It does not retry, unless its client library does. */
  record Application(Step round, AutoCloseable connection) {}

  interface Step {
    void run() throws Exception;
  }
}
