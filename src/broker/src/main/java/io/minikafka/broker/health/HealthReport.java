package io.minikafka.broker.health;

import java.util.List;

/**
 * The result of all checks. A check that does not apply to the setup is in neither list.
 *
 * @param findings the worst first
 */
public record HealthReport(List<Finding> findings, List<Check> passed) {}
