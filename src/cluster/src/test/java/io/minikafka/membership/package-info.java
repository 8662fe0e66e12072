/** Tests of the rules about a cluster's state. */
package io.minikafka.membership;
