/** What brokers and storage nodes report about themselves, and the roles of storage nodes. */
@NullMarked
package io.minikafka.membership.node;

import org.jspecify.annotations.NullMarked;
