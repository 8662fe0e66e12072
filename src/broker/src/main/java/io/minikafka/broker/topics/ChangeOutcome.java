package io.minikafka.broker.topics;

import java.util.List;

/**
 * The result of a change to a topic, with what its operator should know.
 *
 * @param scheduleWarnings see {@link ScheduleWarnings}
 * @param undoWarning why the history cannot undo the change in full, or empty
 * @param restorable whether the broker keeps a history
 */
public record ChangeOutcome<T>(
    T value, List<String> scheduleWarnings, String undoWarning, boolean restorable) {}
