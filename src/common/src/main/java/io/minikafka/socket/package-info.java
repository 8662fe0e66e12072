/** Asks the kernel about a socket what Java cannot tell. Any thread; does not block. */
@org.jspecify.annotations.NullMarked
package io.minikafka.socket;
