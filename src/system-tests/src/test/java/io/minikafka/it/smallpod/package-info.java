/** A long mixed workload against a broker with a real 256 MiB memory limit. */
package io.minikafka.it.smallpod;
