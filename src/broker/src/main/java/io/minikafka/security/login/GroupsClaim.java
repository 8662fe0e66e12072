package io.minikafka.security.login;

import io.minikafka.caller.UserGroups;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the groups from the claims of a token.
 *
 * @param name a claim, or a path such as {@code realm_access.roles}
 * @param optional whether a token without the claim counts as having no groups. If false, its
 *     groups are unknown, because the client may have omitted the scope that adds the claim.
 */
public record GroupsClaim(String name, boolean optional) {
  public static final GroupsClaim DEFAULT = new GroupsClaim("groups", false);

  /** Limits the heap of one login. */
  static final int MAX_GROUPS = 1024;

  /** Never fails: a claim that cannot be used in full gives {@link UserGroups#UNKNOWN}. */
  public UserGroups read(Map<String, ?> claims) {
    if (isLeftOut(claims)) {
      return UserGroups.UNKNOWN;
    }
    return switch (value(claims)) {
      case null -> optional ? UserGroups.ofToken(List.of()) : UserGroups.UNKNOWN;
      // AD FS sends a single group without a list.
      case String group -> UserGroups.ofToken(List.of(group));
      case List<?> list
          when list.size() <= MAX_GROUPS && list.stream().allMatch(String.class::isInstance) ->
          UserGroups.ofToken(list.stream().map(String.class::cast).toList());
      default -> UserGroups.UNKNOWN;
    };
  }

  /** Whether the claims say nothing about groups, not even that they were left out. */
  public boolean isMissing(Map<String, ?> claims) {
    return value(claims) == null && !isLeftOut(claims);
  }

  private boolean isLeftOut(Map<String, ?> claims) {
    // If a user has too many groups, Entra marks the claim "groups" as left out. It does so even if
    // it is configured to send the groups in the claim "roles".
    boolean overage =
        (name.equals(DEFAULT.name) || value(claims) == null)
            && (isDistributed(claims, DEFAULT.name)
                || String.valueOf(claims.get("hasgroups")).equalsIgnoreCase("true"));
    return overage || isDistributed(claims, name);
  }

  private @Nullable Object value(Map<String, ?> claims) {
    if (claims.containsKey(name)) {
      return claims.get(name);
    }
    Object value = claims;
    for (String part : name.split("\\.", -1)) {
      value = value instanceof Map<?, ?> object ? object.get(part) : null;
    }
    return value;
  }

  /**
   * Whether this is a distributed claim of OpenID Connect, whose value must be fetched from
   * elsewhere.
   */
  private static boolean isDistributed(Map<String, ?> claims, String claim) {
    return claims.get("_claim_names") instanceof Map<?, ?> names && names.containsKey(claim);
  }
}
