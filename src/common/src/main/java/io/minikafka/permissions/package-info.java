/** Keeps the data of brokers and storage nodes from other local users. Any thread; blocks. */
@org.jspecify.annotations.NullMarked
package io.minikafka.permissions;
