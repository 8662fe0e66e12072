/** Jobs over HTTP, against the packaged broker. */
@org.jspecify.annotations.NullMarked
package io.minikafka.it.jobs;
