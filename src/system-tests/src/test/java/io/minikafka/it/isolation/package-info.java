/** One application's mistake on any front end does not stop the applications on the others. */
@org.jspecify.annotations.NullMarked
package io.minikafka.it.isolation;
