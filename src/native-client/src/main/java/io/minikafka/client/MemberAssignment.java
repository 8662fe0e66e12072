package io.minikafka.client;

import io.minikafka.protocol.JoinGroup;
import java.util.List;

/**
 * A member's complete assignment, as sent by the coordinator.
 *
 * @param assignment this assignment's sequence number
 * @param pending whether more partitions will follow once other members release them
 * @param maxWaitMs the longest wait that a heartbeat may request; 0 if not stated
 */
record MemberAssignment(
    long generation,
    long assignment,
    boolean pending,
    int maxWaitMs,
    List<JoinGroup.Granted> granted) {}
