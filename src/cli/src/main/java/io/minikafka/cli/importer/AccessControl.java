package io.minikafka.cli.importer;

import io.minikafka.Counted;
import io.minikafka.acl.AclSyntax;
import io.minikafka.cli.importer.Scope.Part;
import io.minikafka.text.Listing;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;

/**
 * Finds the source's ACLs, quotas and users that the target lacks, and copies the first two if
 * asked. It removes nothing. Kafka does not reveal passwords, so users cannot be copied.
 */
record AccessControl(Cluster source, Cluster target, Scope scope, Report report) {
  /** The target's built-in user, which is not listed and cannot be created. */
  private static final String ADMIN = "admin";

  private record Quota(ClientQuotaEntity entity, String key, double value) {
    @Override
    public String toString() {
      String owner =
          new TreeMap<>(entity.entries())
              .entrySet().stream()
                  .map(one -> one.getKey() + " " + Objects.toString(one.getValue(), "(default)"))
                  .collect(Collectors.joining(", "));
      return "%s of %s".formatted(key, owner);
    }
  }

  /** ACLs come last, because a copied deny could apply to the importing user. */
  void run(Mode mode) throws IOException {
    if (!scope.skips(Part.USERS)) {
      report.attemptOther("user", "users", this::checkUsers);
    }
    if (!scope.skips(Part.QUOTAS)) {
      report.attemptOther("quota", "quotas", () -> alignQuotas(mode));
    }
    if (!scope.skips(Part.ACLS)) {
      report.attemptOther("acl", "ACLs", () -> alignAcls(mode));
    }
  }

  private void checkUsers() throws IOException {
    SortedSet<String> missing = users(source);
    missing.remove(ADMIN);
    if (!missing.isEmpty()) {
      missing.removeAll(users(target));
    }
    if (!missing.isEmpty()) {
      throw new IOException(
          "passwords cannot be copied; pass --skip users, or run 'minikafka user create' for "
              + String.join(", ", missing));
    }
  }

  private SortedSet<String> users(Cluster cluster) throws IOException {
    var users = cluster.admin().describeUserScramCredentials().all();
    return new TreeSet<>(list(cluster, Part.USERS, users, Map.of()).keySet());
  }

  private void alignQuotas(Mode mode) throws IOException {
    List<Quota> missing = quotas(source);
    if (!missing.isEmpty()) {
      missing.removeAll(Set.copyOf(quotas(target)));
    }
    requireCopy(Part.QUOTAS, "quota", missing.stream().map(Quota::toString).toList(), mode);
    var options = new AlterClientQuotasOptions().validateOnly(mode == Mode.DRY_RUN);
    // One at a time, because the target refuses an entity's change as a whole.
    for (Quota quota : missing) {
      var change =
          new ClientQuotaAlteration(
              quota.entity, List.of(new ClientQuotaAlteration.Op(quota.key, quota.value)));
      report.attemptOther(
          "quota",
          "quota " + quota,
          () -> target.get(target.admin().alterClientQuotas(List.of(change), options).all()));
    }
  }

  private List<Quota> quotas(Cluster cluster) throws IOException {
    List<Quota> quotas = new ArrayList<>();
    var entities = cluster.admin().describeClientQuotas(ClientQuotaFilter.all()).entities();
    list(cluster, Part.QUOTAS, entities, Map.of())
        .forEach((entity, values) ->
            values.forEach((key, value) -> quotas.add(new Quota(entity, key, value))));
    quotas.sort(Comparator.comparing(Quota::toString));
    return quotas;
  }

  private void alignAcls(Mode mode) throws IOException {
    var all = source.admin().describeAcls(AclBindingFilter.ANY).values();
    List<AclBinding> wanted =
        list(source, Part.ACLS, all, List.of()).stream()
            .filter(this::isSelected)
            .map(AccessControl::canonical)
            .toList();
    if (wanted.isEmpty()) {
      return;
    }
    Set<AclBinding> present =
        Set.copyOf(
            target.get(
                "cannot compare the source's %s (--skip acls leaves them out)"
                    .formatted(Counted.of(wanted.size(), "ACL")),
                target.admin().describeAcls(AclBindingFilter.ANY).values()));
    notePrincipals(wanted);
    List<AclBinding> missing =
        wanted.stream()
            .filter(acl -> !present.contains(acl))
            .distinct()
            .sorted(Comparator.comparing(AccessControl::describe))
            .toList();
    requireCopy(Part.ACLS, "ACL", missing.stream().map(AccessControl::describe).toList(), mode);
    List<AclBinding> valid = validate(missing);
    if (mode == Mode.COPY && !valid.isEmpty()) {
      // In one request, so that no allow is in force without the denies.
      var results = target.admin().createAcls(valid).values();
      for (AclBinding acl : valid) {
        report.attemptOther(
            "acl",
            "ACL " + describe(acl),
            () -> target.get(Objects.requireNonNull(results.get(acl))));
      }
    }
  }

  /**
   * Reports the ACLs that the target would refuse, and returns the others. CreateAcls has no dry
   * run, and stores the valid entries of a request that also has invalid ones.
   *
   * @throws IOException if a deny is invalid
   */
  private List<AclBinding> validate(List<AclBinding> acls) throws IOException {
    List<AclBinding> valid = new ArrayList<>();
    boolean lacksDeny = false;
    for (AclBinding acl : acls) {
      Optional<String> error =
          AclSyntax.error(
              acl.entry().principal(),
              acl.entry().host(),
              acl.entry().operation().name(),
              acl.pattern().resourceType().name(),
              acl.pattern().name(),
              acl.pattern().patternType() == PatternType.PREFIXED);
      if (error.isEmpty()) {
        valid.add(acl);
      } else {
        report.failOther("acl", "ACL " + describe(acl), error.get());
        lacksDeny |= isDeny(acl);
      }
    }
    if (lacksDeny) {
      throw new IOException(
          "no ACL is copied, because the target would refuse a deny; replace that deny on the source, or create the ACLs yourself and pass --skip acls");
    }
    return valid;
  }

  /** Kafka has no API that lists PLAIN, OAuth and certificate users, but their ACLs name them. */
  private void notePrincipals(Collection<AclBinding> acls) throws IOException {
    if (scope.skips(Part.USERS)) {
      return;
    }
    List<String> groups =
        acls.stream()
            .filter(AccessControl::isForGroup)
            .map(acl -> acl.entry().principal())
            .distinct()
            .sorted()
            .toList();
    if (!groups.isEmpty()) {
      report.note(
          "members cannot be copied, so these groups need a token's groups claim or 'minikafka user set-groups': "
              + String.join("; ", groups));
    }
    SortedSet<String> names = new TreeSet<>();
    acls.stream()
        .map(acl -> acl.entry().principal())
        .filter(principal -> principal.startsWith("User:"))
        .forEach(principal -> names.add(principal.substring("User:".length())));
    names.removeAll(Set.of("*", "ANONYMOUS", ADMIN));
    names.removeAll(users(target));
    if (!names.isEmpty()) {
      report.note(
          "these principals have ACLs, and need a user, token or certificate for the target: "
              + String.join("; ", names));
    }
  }

  private static boolean isForGroup(AclBinding acl) {
    return acl.entry().principal().startsWith("Group:");
  }

  private static boolean isDeny(AclBinding acl) {
    return acl.entry().permissionType() == AclPermissionType.DENY;
  }

  /** A deny is always kept: without it, a copied prefix or wildcard would allow more. */
  private boolean isSelected(AclBinding acl) {
    String name = acl.pattern().name();
    if (isDeny(acl) || acl.pattern().patternType() != PatternType.LITERAL || name.equals("*")) {
      return true;
    }
    return switch (acl.pattern().resourceType()) {
      case TOPIC -> scope.topics().test(name);
      case GROUP -> scope.groups().test(name);
      default -> true;
    };
  }

  /** The target lists an IPv6 address in its long form. */
  private static AclBinding canonical(AclBinding acl) {
    AccessControlEntry entry = acl.entry();
    try {
      String host =
          entry.host().contains(":")
              ? InetAddress.ofLiteral(entry.host()).getHostAddress()
              : entry.host();
      return new AclBinding(
          acl.pattern(),
          new AccessControlEntry(
              entry.principal(), host, entry.operation(), entry.permissionType()));
    } catch (IllegalArgumentException notAnAddress) {
      return acl;
    }
  }

  private static String describe(AclBinding acl) {
    AccessControlEntry entry = acl.entry();
    return "%s %s to %s %s %s%s%s"
        .formatted(
            word(entry.permissionType()),
            entry.principal(),
            word(entry.operation()),
            word(acl.pattern().resourceType()),
            acl.pattern().name(),
            acl.pattern().patternType() == PatternType.PREFIXED ? " (prefix)" : "",
            entry.host().equals("*") ? "" : " from " + entry.host());
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private void requireCopy(Part part, String noun, List<String> missing, Mode mode)
      throws IOException {
    if (!missing.isEmpty() && (mode == Mode.VERIFY || !scope.copies(part))) {
      throw new IOException(
          "the target lacks %s (%s); import with --copy %s, or pass --skip %s"
              .formatted(Counted.of(missing.size(), noun), Listing.of(missing, 3), part, part));
    }
  }

  /**
   * @param none the result if the broker does not have the feature
   */
  private static <T> T list(Cluster cluster, Part part, Future<T> result, T none)
      throws IOException {
    try {
      return cluster.get(
          "cannot list the %s (--skip %s leaves them out)".formatted(part, part), result);
    } catch (IOException e) {
      if (e.getCause() instanceof SecurityDisabledException
          || e.getCause() instanceof UnsupportedVersionException) {
        return none;
      }
      throw e;
    }
  }
}
