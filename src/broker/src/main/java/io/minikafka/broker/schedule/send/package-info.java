/**
 * Stores the jobs that applications send, over HTTP or gRPC. {@code JobRouting} decides whether a
 * {@code NewJob} goes to the topic that was named or to that topic's schedule, and {@code JobSend}
 * writes it.
 *
 * <p>It runs on the thread of the request, and never blocks.
 */
@NullMarked
package io.minikafka.broker.schedule.send;

import org.jspecify.annotations.NullMarked;
