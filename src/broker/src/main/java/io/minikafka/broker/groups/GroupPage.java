package io.minikafka.broker.groups;

import java.util.List;

/**
 * One page of groups, sorted by name.
 *
 * @param next the name to continue after, or empty on the last page
 */
public record GroupPage(List<GroupLag> groups, String next) {}
