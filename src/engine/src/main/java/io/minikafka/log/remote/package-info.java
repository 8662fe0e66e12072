/**
 * Remote segments: their manifest, the names of their objects, their cache on the local disk, and
 * the order of their downloads. Thread-safe. A reader that may block downloads on its own thread;
 * downloads for fetches and read-ahead run on the transfer threads.
 */
@NullMarked
package io.minikafka.log.remote;

import org.jspecify.annotations.NullMarked;
