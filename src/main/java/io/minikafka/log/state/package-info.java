/** The published state of an open log, and what logs share, such as group commit. Any thread. */
@NullMarked
package io.minikafka.log.state;

import org.jspecify.annotations.NullMarked;
