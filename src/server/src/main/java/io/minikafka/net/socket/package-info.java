/** Handlers at the start of a pipeline, which several ports share. They run on event loops. */
@NullMarked
package io.minikafka.net.socket;

import org.jspecify.annotations.NullMarked;
