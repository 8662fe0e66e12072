package io.minikafka.cli.apply;

import static io.minikafka.acl.AclSyntax.CLUSTER_NAME;

import io.minikafka.admin.v1.Acl;
import io.minikafka.admin.v1.AclServiceCreateRequest;
import io.minikafka.admin.v1.AclServiceDeleteRequest;
import io.minikafka.admin.v1.AclServiceListRequest;
import io.minikafka.admin.v1.AclServiceListResponse;
import io.minikafka.admin.v1.UserServiceListResponse;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.cli.security.AclText;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** ACLs. An item of the file stands for one ACL per operation. */
final class AclSection implements Section {
  private static final String USER = "User:";
  private static final String GROUP = "Group:";

  /** A user name that nobody has. */
  private static final String UNUSED_NAME = "minikafka-apply";

  private final AdminOption admin;

  /** In the form in which the broker lists them. */
  private final Map<Acl, YamlValue> declared = new LinkedHashMap<>();

  /** The broker's ACL mode, as {@link #plan} found it. */
  private boolean strict;

  AclSection(AdminOption admin) {
    this.admin = admin;
  }

  @Override
  public void parse(YamlValue item) throws LineException {
    item.allowKeys(
        "principal",
        "topic",
        "group",
        "transactionalId",
        "cluster",
        "operations",
        "prefixed",
        "deny",
        "host");
    YamlValue resource =
        item.atMostOne("topic", "group", "transactionalId", "cluster")
            .orElseThrow(() -> item.error("an ACL needs topic, group, transactionalId or cluster"));
    String principal = item.get("principal").text();
    boolean isCluster =
        resource.label().equals("cluster") && resource.text().equalsIgnoreCase("true");
    Acl.Builder acl =
        Acl.newBuilder()
            .setPrincipal(AclText.principal(principal))
            .setHost(item.find("host").isPresent() ? host(item.get("host")) : "*")
            .setResourceType(constant(resource.label()))
            .setResourceName(isCluster ? CLUSTER_NAME : resource.text())
            .setPrefixed(item.flag("prefixed"))
            .setDeny(item.flag("deny"));
    for (YamlValue operation : item.get("operations").oneOrMore()) {
      declared.putIfAbsent(acl.setOperation(constant(operation.text())).build(), item);
    }
  }

  /** Both describe-configs and DescribeConfigs become DESCRIBE_CONFIGS. */
  private static String constant(String word) {
    return word.replaceAll("-|(?<=[a-z])(?=[A-Z])", "_").toUpperCase(Locale.ROOT);
  }

  private static String host(YamlValue value) throws LineException {
    String host = value.text();
    try {
      return host.isEmpty() || host.contains(":")
          ? InetAddress.ofLiteral(host.replaceFirst("%.*", "")).getHostAddress()
          : host;
    } catch (IllegalArgumentException _) {
      throw value.error("host is '%s', must be an IP address or *".formatted(host));
    }
  }

  @Override
  public void plan(Plan plan) throws IOException {
    AclServiceListResponse listed = list();
    strict = listed.getStrict();
    List<Acl> existing = listed.getAclsList().stream().map(AclSection::withoutWarning).toList();
    UserServiceListResponse caller = UserSection.list(admin);
    Map<Acl, YamlValue> missing = new LinkedHashMap<>(declared);
    existing.forEach(missing::remove);
    Stream.concat(existing.stream(), missing.keySet().stream())
        .filter(Acl::getDeny)
        .forEach(acl -> plan.memberships().onDeny(acl.getPrincipal()));

    // Denies are created first and deleted last, so a failure halfway leaves no allow without its
    // deny.
    // The caller's own grant precedes them: if no ACL means access, the first ACL on the cluster
    // ends it.
    Comparator<Acl> order =
        Comparator.comparing((Acl acl) -> !controlsAdministration(acl, caller))
            .thenComparing(acl -> !acl.getDeny());
    List<Acl> pruned =
        plan.toPrune(
            "acls",
            "ACL",
            existing.stream()
                .filter(acl -> !declared.containsKey(acl))
                .sorted(Comparator.comparing(Acl::getDeny))
                .toList(),
            acl -> acl.getPrincipal().replaceFirst("^" + USER, ""));
    List<Acl> kept = new ArrayList<>(existing);
    kept.removeAll(Set.copyOf(pruned));
    kept.addAll(declared.keySet());
    List<Acl> grants =
        kept.stream().filter(acl -> controlsAdministration(acl, caller) && !acl.getDeny()).toList();

    for (var entry : missing.entrySet().stream().sorted(Map.Entry.comparingByKey(order)).toList()) {
      Acl acl = entry.getKey();
      plan.check(
          entry.getValue(),
          () -> {
            Step step = create(plan, acl);
            plan.validateAndAdd(step);
            if (!acl.getDeny() && !controlsAdministration(acl, caller)) {
              plan.memberships().onAllow(step, acl);
            }
            if ((acl.getDeny() && controlsAdministration(acl, caller))
                || (isOnCluster(acl) && grants.isEmpty())) {
              refuseLockout(caller);
            }
          });
    }
    for (Acl acl : pruned) {
      plan.checkPruning(() -> {
        Step step = delete(acl);
        plan.validateAndAdd(step);
        if (!acl.getDeny()) {
          plan.memberships().onAllow(step, acl);
        }
        boolean replaced =
            grants.stream()
                .anyMatch(grant -> List.of("*", acl.getHost()).contains(grant.getHost()));
        if (!acl.getDeny() && controlsAdministration(acl, caller) && !replaced) {
          refuseLockout(caller);
        }
      });
    }
  }

  @Override
  public void finishPlan(Plan plan) {
    if (!strict) {
      plan.memberships().movedAllows().stream()
          .map(AclSection::placeholder)
          .distinct()
          .forEach(acl -> plan.memberships().addPlaceholder(create(plan, acl), delete(acl)));
    }
  }

  /** Keeps the allow's resource from being open in permissive mode, and has no other effect. */
  private static Acl placeholder(Acl allow) {
    return allow.toBuilder()
        .setPrincipal(USER + UNUSED_NAME)
        .setHost("*")
        .setOperation("DESCRIBE")
        .setDeny(true)
        .build();
  }

  private static boolean isOnCluster(Acl acl) {
    return acl.getResourceType().equals("CLUSTER");
  }

  /** Whether the ACL decides if the caller may change ACLs, and so undo any other mistake. */
  private static boolean controlsAdministration(Acl acl, UserServiceListResponse caller) {
    return isOnCluster(acl)
        && List.of("ALL", "ALTER").contains(acl.getOperation())
        && names(acl, caller);
  }

  private static boolean names(Acl acl, UserServiceListResponse caller) {
    String principal = acl.getPrincipal();
    return principal.startsWith(GROUP)
        ? caller.getCallerGroupsList().contains(principal.substring(GROUP.length()))
            || (acl.getDeny() && caller.getCallerGroupsUnknown())
        : List.of(USER + "*", USER + caller.getCaller()).contains(principal);
  }

  private static void refuseLockout(UserServiceListResponse caller) throws IOException {
    if (!caller.getCallerUnrestricted()) {
      throw new IOException(
          "the ACLs could lock out user '%s', who runs this command; allow that user to alter the cluster, or run it as a superuser"
              .formatted(caller.getCaller()));
    }
  }

  private Step create(Plan plan, Acl acl) {
    var request = AclServiceCreateRequest.newBuilder().addAcls(acl);
    return step(
        Step.Action.CREATE,
        acl,
        validate ->
            admin
                .acls(stub -> stub.create(request.setValidateOnly(validate).build()))
                .getAclsList()
                .forEach(created -> plan.warn(created.getWarning())));
  }

  private Step delete(Acl acl) {
    var request = AclServiceDeleteRequest.newBuilder().addAcls(acl);
    return step(
        Step.Action.DELETE,
        acl,
        validate -> admin.acls(stub -> stub.delete(request.setValidateOnly(validate).build())));
  }

  private static Step step(Step.Action action, Acl acl, Step.Call call) {

    return new Step(action, "acl", acl.getPrincipal(), List.of(AclText.rule(acl)), call);
  }

  @Override
  public List<Map<String, Object>> export(Consumer<String> warnings) throws IOException {
    Map<Acl, List<String>> operations = new LinkedHashMap<>();
    for (Acl acl : list().getAclsList()) {
      operations
          .computeIfAbsent(
              withoutWarning(acl).toBuilder().clearOperation().build(), _ -> new ArrayList<>())
          .add(AclText.word(acl.getOperation()));
      if (!acl.getWarning().isEmpty()) {
        warnings.accept(acl.getWarning());
      }
    }
    return operations.entrySet().stream()
        .map(entry -> item(entry.getKey(), entry.getValue()))
        .toList();
  }

  private static Map<String, Object> item(Acl acl, List<String> operations) {
    Map<String, Object> item = new LinkedHashMap<>();
    item.put("principal", withoutPrefix(acl.getPrincipal()));
    if (isOnCluster(acl) && acl.getResourceName().equals(CLUSTER_NAME)) {
      item.put("cluster", true);
    } else {
      item.put(AclText.word(acl.getResourceType()).replace("-id", "Id"), acl.getResourceName());
    }
    item.put("prefixed", acl.getPrefixed());
    item.put("operations", operations);
    item.put("deny", acl.getDeny());
    item.put("host", acl.getHost());
    item.values().removeIf(Boolean.FALSE::equals);
    item.remove("host", "*");
    return item;
  }

  /** Removes "User:" if parsing adds it again. */
  static String withoutPrefix(String principal) {
    String name = principal.replaceFirst("^" + USER, "");
    return AclText.principal(name).equals(principal) ? name : principal;
  }

  private static Acl withoutWarning(Acl acl) {
    return acl.toBuilder().clearWarning().clearNeverMatches().build();
  }

  /** Empty on a broker without authentication, which also refuses to create an ACL. */
  private AclServiceListResponse list() throws IOException {
    try {
      return admin.acls(stub -> stub.list(AclServiceListRequest.getDefaultInstance()));
    } catch (CallFailedException e) {
      if (e.reason().equals("SECURITY_DISABLED")) {
        return AclServiceListResponse.getDefaultInstance();
      }
      throw e;
    }
  }
}
