/**
 * Membership on a bucket with conditional writes. Calls block, on their callers' threads.
 *
 * <pre>
 * lease      the leader and its route
 * brokers    the registrations of all brokers
 * settings   the settings that they share
 * </pre>
 */
@org.jspecify.annotations.NullMarked
package io.minikafka.cluster.member.bucket;
