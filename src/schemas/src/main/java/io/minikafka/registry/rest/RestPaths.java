package io.minikafka.registry.rest;

import java.util.List;

/** The paths of the HTTP port that belong to the registry. Loads no other class. */
public final class RestPaths {
  public static final String CONTENT_TYPE = "application/vnd.schemaregistry.v1+json";

  /** The last four only get an error, in the form that clients expect when they probe for them. */
  public static final List<String> ROOTS =
      List.of(
          "/subjects",
          "/schemas",
          "/compatibility",
          "/config",
          "/mode",
          "/contexts",
          "/associations",
          "/dek-registry",
          "/exporters",
          "/v1/metadata");

  private RestPaths() {}

  public static boolean contains(String path) {
    return ROOTS.stream().anyMatch(path::startsWith);
  }
}
