/** The addresses, protocols and checks of the data ports and the HTTP port. Any thread. */
@org.jspecify.annotations.NullMarked
package io.minikafka.app.listener;
