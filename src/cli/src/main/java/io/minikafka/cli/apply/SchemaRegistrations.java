package io.minikafka.cli.apply;

import io.minikafka.admin.v1.SchemaDefinition;
import io.minikafka.admin.v1.SchemaReference;
import io.minikafka.admin.v1.SchemaServiceRegisterRequest;
import io.minikafka.admin.v1.SchemaServiceVerifyRequest;
import io.minikafka.admin.v1.SchemaServiceVerifyResponse;
import io.minikafka.admin.v1.SchemaVersion;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.cli.schema.SchemaClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the new versions of one run, each after its references and the earlier items of its
 * subject. The broker checks each as if those were already registered.
 */
final class SchemaRegistrations {
  /** Larger requests are not sent together, because the broker's memory for calls is small. */
  private static final int MAX_PREFETCHED_BYTES = 16 << 10;

  private final SchemaClient client;
  private final Plan plan;
  private final Map<String, String> changedLevels;
  private final Map<String, List<Node>> bySubject = new LinkedHashMap<>();

  /** The highest version of each subject, including the planned ones. */
  private final Map<String, Integer> highest = new HashMap<>();

  private Prefetched<SchemaServiceVerifyRequest, Optional<SchemaServiceVerifyResponse>> verified;

  private enum State {
    UNSEEN,
    VISITING,
    FAILED,
    REGISTERED,
    PLANNED
  }

  private static final class Node {
    final DeclaredSchema declared;
    final List<Node> earlier;
    State state = State.UNSEEN;

    /** Only a prediction until its step has run. */
    volatile int version;

    Node(DeclaredSchema declared, List<Node> earlier) {
      this.declared = declared;
      this.earlier = List.copyOf(earlier);
    }
  }

  /**
   * @param changedLevels by subject, where the plan changes the level that applies
   */
  SchemaRegistrations(
      SchemaClient client,
      Plan plan,
      List<SchemaVersion> existing,
      Map<String, String> changedLevels) {
    this.client = client;
    this.plan = plan;
    this.changedLevels = changedLevels;
    this.verified = Prefetched.of(List.of(), client::verify);
    existing.forEach(one -> highest.merge(one.getSubject(), one.getVersion(), Math::max));
  }

  void plan(List<DeclaredSchema> schemas) throws CallFailedException {
    for (DeclaredSchema schema : schemas) {
      List<Node> nodes = bySubject.computeIfAbsent(schema.subject(), _ -> new ArrayList<>());
      nodes.add(new Node(schema, nodes));
    }
    verified = Prefetched.of(verificationsIfUnchanged(), client::verify);
    for (List<Node> nodes : bySubject.values()) {
      visit(nodes.getLast());
    }
  }

  /** The requests that the plan will make if the broker has every schema of the file. */
  private List<SchemaServiceVerifyRequest> verificationsIfUnchanged() {
    List<Node> known =
        bySubject.values().stream()
            .flatMap(List::stream)
            .filter(node -> highest.containsKey(node.declared.subject()))
            .toList();
    for (Node node : known) {
      int named = node.declared.version();
      node.version = named > 0 ? named : highest.getOrDefault(node.declared.subject(), 0);
    }
    return known.stream()
        .map(this::verification)
        .filter(request -> request.getSerializedSize() <= MAX_PREFETCHED_BYTES)
        .toList();
  }

  private void visit(Node node) throws CallFailedException {
    if (node.state == State.UNSEEN) {
      node.state = State.VISITING;
      plan.check(node.declared.item(), () -> planAfterDependencies(node));
      if (node.state == State.VISITING) {
        node.state = State.FAILED;
      }
    }
  }

  private void planAfterDependencies(Node node) throws IOException {
    for (Node needed : dependencies(node)) {
      if (needed.state == State.VISITING) {
        throw new IOException(
            "the references of subject '%s' form a cycle".formatted(node.declared.subject()));
      }
      visit(needed);
      if (needed.state == State.FAILED) {
        return;
      }
    }
    SchemaServiceVerifyRequest request = verification(node);
    var result = verified.get(request).orElseGet(() -> unchecked(request.getSubject()));
    if (result.getIncompatibilitiesCount() > 0) {
      throw new IOException(
          "the schema is incompatible with %s (%s): %s"
              .formatted(
                  request.getSubject(),
                  result.getCompatibility(),
                  result.getIncompatibilitiesList().stream()
                      .map(SchemaClient::line)
                      .collect(Collectors.joining("; "))));
    }
    if (result.hasRegistered()) {
      keep(node, result.getRegistered().getVersion(), result.getLatestVersion());
    } else {
      register(node, request.getAssumedCount() == 0 && request.getCompatibility().isEmpty());
    }
  }

  private SchemaServiceVerifyResponse unchecked(String subject) {
    plan.warn(
        "%s is checked only when it is registered, because its new references are large"
            .formatted(subject));
    return SchemaServiceVerifyResponse.getDefaultInstance();
  }

  private void keep(Node node, int version, int latest) throws IOException {
    String subject = node.declared.subject();
    if (node.earlier.stream().anyMatch(one -> one.state == State.PLANNED)) {
      throw new IOException(
          "this is version %d of %s, but an item before it is new and would become the latest version"
              .formatted(version, subject));
    }
    if (version != latest && node.equals(nodes(subject).getLast())) {
      plan.warn(
          "the file has version %d of %s, but the latest is %d"
              .formatted(version, subject, latest));
    }
    node.version = version;
    node.state = State.REGISTERED;
  }

  private void register(Node node, boolean needsNoOtherStep) throws IOException {
    String subject = node.declared.subject();
    node.version = highest.merge(subject, 1, Integer::sum);
    Step.Call call =
        validate ->
            node.version =
                client
                    .register(
                        SchemaServiceRegisterRequest.newBuilder()
                            .setSubject(subject)
                            .setSchema(resolved(node))
                            .setValidateOnly(validate))
                    .getRegistered()
                    .getVersion();
    if (needsNoOtherStep) {
      call.send(true);
    }
    plan.add(
        new Step(
            Step.Action.CREATE,
            "schema",
            subject,
            List.of("version " + node.version, node.declared.schema().getType()),
            call));
    node.state = State.PLANNED;
  }

  private SchemaServiceVerifyRequest verification(Node node) {
    String subject = node.declared.subject();
    var request =
        SchemaServiceVerifyRequest.newBuilder()
            .setSubject(subject)
            .setSchema(resolved(node))
            .setCompatibility(changedLevels.getOrDefault(subject, ""));
    assumeDependencies(node, request, new HashSet<>());
    return request.build();
  }

  private void assumeDependencies(
      Node node, SchemaServiceVerifyRequest.Builder request, Set<Node> seen) {
    for (Node needed : dependencies(node)) {
      if (needed.state == State.PLANNED && seen.add(needed)) {
        assumeDependencies(needed, request, seen);
        request
            .addAssumedBuilder()
            .setSubject(needed.declared.subject())
            .setVersion(needed.version)
            .setSchema(resolved(needed));
      }
    }
  }

  private List<Node> dependencies(Node node) {
    return Stream.concat(
            node.earlier.stream(),
            node.declared.schema().getReferencesList().stream()
                .flatMap(one -> target(one).stream()))
        .toList();
  }

  /** With the broker's version numbers in place of the file's. */
  private SchemaDefinition resolved(Node node) {
    var schema = node.declared.schema().toBuilder();
    for (var reference : schema.getReferencesBuilderList()) {
      target(reference.build()).ifPresent(found -> reference.setVersion(found.version));
    }
    return schema.build();
  }

  /** Empty if the reference names a version that only the broker has. */
  private Optional<Node> target(SchemaReference reference) {
    return nodes(reference.getSubject()).reversed().stream()
        .filter(
            one -> reference.getVersion() == 0 || one.declared.version() == reference.getVersion())
        .findFirst();
  }

  private List<Node> nodes(String subject) {
    return bySubject.getOrDefault(subject, List.of());
  }
}
