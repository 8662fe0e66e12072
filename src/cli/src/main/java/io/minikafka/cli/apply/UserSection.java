package io.minikafka.cli.apply;

import io.minikafka.admin.v1.User;
import io.minikafka.admin.v1.UserServiceCreateRequest;
import io.minikafka.admin.v1.UserServiceDeleteRequest;
import io.minikafka.admin.v1.UserServiceListRequest;
import io.minikafka.admin.v1.UserServiceListResponse;
import io.minikafka.admin.v1.UserServiceSetGroupsRequest;
import io.minikafka.admin.v1.UserServiceSetPasswordRequest;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.text.PasswordFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Users with passwords. The broker compares a password with its hash, and never returns either. */
final class UserSection implements Section {
  private static final String FILE = "passwordFile";
  private static final String VARIABLE = "passwordEnv";
  private static final String INITIAL = "initialPasswordEnv";
  private static final String GROUPS = "groups";

  private final AdminOption admin;
  private final Path directory;
  private final Map<String, YamlValue> declared = new LinkedHashMap<>();

  /** Relative paths of password files start at {@code directory}. */
  UserSection(AdminOption admin, Path directory) {
    this.admin = admin;
    this.directory = directory;
  }

  @Override
  public void parse(YamlValue item) throws LineException {
    item.allowKeys("name", GROUPS, FILE, VARIABLE, INITIAL);
    item.addTo(declared, item.get("name").text());
  }

  @Override
  public void plan(Plan plan) throws IOException {
    UserServiceListResponse listing = list(admin);
    Map<String, User> existing =
        listing.getUsersList().stream().collect(Collectors.toMap(User::getName, user -> user));
    for (var entry : declared.entrySet()) {
      String name = entry.getKey();
      YamlValue item = entry.getValue();
      User user = existing.get(name);
      if (user != null) {
        plan.check(item, () -> setGroups(plan, user, item, listing));
        plan.check(item, () -> setPassword(plan, name, item, name.equals(listing.getCaller())));
      } else {
        plan.check(item, () -> create(plan, name, item));
      }
    }
    for (User user :
        plan.toPrune(
            "users",
            "user",
            stored(listing).filter(one -> !declared.containsKey(one.getName())).toList(),
            User::getName)) {
      plan.checkPruning(() -> delete(plan, user, user.getName().equals(listing.getCaller())));
    }
  }

  private void create(Plan plan, String name, YamlValue item) throws IOException {
    YamlValue source =
        item.atMostOne(FILE, VARIABLE, INITIAL)
            .orElseThrow(() ->
                item.error("the new user '%s' needs %s or %s".formatted(name, FILE, VARIABLE)));
    var request =
        UserServiceCreateRequest.newBuilder()
            .setName(name)
            .setPassword(password(source))
            .addAllGroups(groups(item));
    Step.Call call =
        validate -> admin.users(stub -> stub.create(request.setValidateOnly(validate).build()));
    validateAndAdd(
        plan,
        new Step(
            Step.Action.CREATE,
            "user",
            name,
            request.getGroupsCount() == 0
                ? List.of()
                : List.of("groups " + request.getGroupsList()),
            call),
        List.of(),
        request.getGroupsList());
  }

  private static List<String> groups(YamlValue item) throws LineException {
    Set<String> groups = new TreeSet<>();
    if (item.find(GROUPS).isPresent()) {
      for (YamlValue group : item.get(GROUPS).items()) {
        groups.add(group.text());
      }
    }
    return List.copyOf(groups);
  }

  /** An item without the key keeps the groups, because leaving a group also ends its denies. */
  private void setGroups(Plan plan, User user, YamlValue item, UserServiceListResponse listing)
      throws IOException {
    List<String> wanted = groups(item);
    if (wanted.equals(user.getGroupsList())) {
      return;
    }
    if (item.find(GROUPS).isEmpty()) {
      plan.warn(
          "keeping the groups of user '%s', which the file does not name; 'groups: []' removes them"
              .formatted(user.getName()));
      return;
    }
    if (user.getName().equals(listing.getCaller()) && !listing.getCallerUnrestricted()) {
      throw new IOException(
          "other groups could lock out user '%s', who runs this command; run it as a superuser"
              .formatted(user.getName()));
    }
    var request =
        UserServiceSetGroupsRequest.newBuilder().setName(user.getName()).addAllGroups(wanted);
    Step.Call call =
        validate -> admin.users(stub -> stub.setGroups(request.setValidateOnly(validate).build()));
    String change = "groups %s -> %s".formatted(user.getGroupsList(), wanted);
    var step = new Step(Step.Action.UPDATE, "user", user.getName(), List.of(change), call);
    validateAndAdd(plan, step, user.getGroupsList(), wanted);
  }

  private static void validateAndAdd(
      Plan plan, Step step, List<String> oldGroups, List<String> newGroups) throws IOException {
    step.call().send(true);
    plan.memberships().add(step, oldGroups, newGroups);
  }

  private void setPassword(Plan plan, String name, YamlValue item, boolean isCaller)
      throws IOException {
    Optional<YamlValue> source = item.atMostOne(FILE, VARIABLE, INITIAL);
    if (source.isEmpty() || source.get().label().equals(INITIAL)) {
      return;
    }
    var request =
        UserServiceSetPasswordRequest.newBuilder()
            .setName(name)
            .setPassword(password(source.get()));
    if (admin
        .users(stub -> stub.setPassword(request.setValidateOnly(true).build()))
        .getUnchanged()) {
      return;
    }
    Step.Call call =
        validate ->
            admin.users(stub -> stub.setPassword(request.setValidateOnly(validate).build()));
    var step = new Step(Step.Action.UPDATE, "user", name, List.of("password"), call);
    if (isCaller) {
      plan.addLast(step);
    } else {
      plan.add(step);
    }
  }

  private void delete(Plan plan, User user, boolean isCaller) throws IOException {
    String name = user.getName();
    if (isCaller) {
      throw new IOException(
          "cannot delete user '%s', who runs this command; add the user to the file"
              .formatted(name));
    }
    var request = UserServiceDeleteRequest.newBuilder().setName(name);
    Step.Call call =
        validate -> admin.users(stub -> stub.delete(request.setValidateOnly(validate).build()));
    validateAndAdd(
        plan,
        new Step(Step.Action.DELETE, "user", name, List.of(), call),
        user.getGroupsList(),
        List.of());
  }

  private String password(YamlValue source) throws LineException {
    String name = source.text();
    try {
      if (source.label().equals(FILE)) {
        return PasswordFile.read(directory.resolve(name));
      }
      // Anything else may be the password itself, written there by mistake.
      String variable =
          "the variable "
              + (name.matches("[A-Z_][A-Z0-9_]*") ? name : "that " + source.label() + " names");
      String value =
          Optional.ofNullable(System.getenv(name))
              .orElseThrow(() -> new IOException(variable + " is not set"));
      return parseVariable(variable, value);
    } catch (IOException e) {
      throw source.error(String.valueOf(e.getMessage()));
    }
  }

  static String parseVariable(String variable, String value) throws IOException {
    // Java replaces the bytes that it cannot decode, so a different, weaker password would be set.
    if (value.indexOf(0xFFFD) >= 0) {
      throw new IOException(
          variable + " is not valid text in this locale; pass UTF-8 and set LC_ALL=C.UTF-8");
    }
    return PasswordFile.parse(variable, value.replaceFirst("^\uFEFF", ""));
  }

  @Override
  public List<Map<String, Object>> export(Consumer<String> warnings) throws IOException {
    UserServiceListResponse listing = list(admin);
    if (!listing.getCallerUnrestricted()) {
      warnings.accept(
          "the file has only the topics that user '%s' may describe"
              .formatted(listing.getCaller()));
    }
    Set<String> variables = new HashSet<>();
    List<Map<String, Object>> items = new ArrayList<>();
    for (User user : stored(listing).toList()) {
      String name = user.getName();
      String base = "PASSWORD_" + name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_");
      String variable = base;
      for (int n = 2; !variables.add(variable); n++) {
        variable = base + "_" + n;
      }
      Map<String, Object> item = new LinkedHashMap<>();
      item.put("name", name);
      item.put(INITIAL, variable);
      if (user.getGroupsCount() > 0) {
        item.put(GROUPS, List.copyOf(user.getGroupsList()));
      }
      items.add(item);
    }
    return items;
  }

  private static Stream<User> stored(UserServiceListResponse listing) {
    return listing.getUsersList().stream().filter(user -> !user.getBuiltIn());
  }

  static UserServiceListResponse list(AdminOption admin) throws IOException {
    return admin.users(stub -> stub.list(UserServiceListRequest.getDefaultInstance()));
  }
}
