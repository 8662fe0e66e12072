/** Log administration: tail, verify, repair, append, flush. Any thread; never blocks. */
@NullMarked
package io.minikafka.broker.logs;

import org.jspecify.annotations.NullMarked;
