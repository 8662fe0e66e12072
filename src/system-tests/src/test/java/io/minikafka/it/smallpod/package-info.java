/** A long mixed workload against brokers with real memory limits, on few and many cores. */
package io.minikafka.it.smallpod;
