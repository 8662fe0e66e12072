/**
 * What the state machine of groups returns: responses, descriptions, and events for logs and
 * metrics. All are immutable.
 */
@NullMarked
package io.minikafka.group.result;

import org.jspecify.annotations.NullMarked;
