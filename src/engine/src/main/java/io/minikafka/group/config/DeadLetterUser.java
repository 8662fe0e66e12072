package io.minikafka.group.config;

import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;

/**
 * The stored form of the caller who set a group's dead-letter configs: {@code USER@HOST}. A token
 * adds {@code ;?}, which stands for unknown groups.
 */
public final class DeadLetterUser {
  private DeadLetterUser() {}

  public static String format(Caller caller) {
    String user = caller.principal() + "@" + caller.host();
    return caller.groups().equals(UserGroups.LOCAL) ? user : user + ";?";
  }

  static Caller parse(String text) {
    int at = text.lastIndexOf('@');
    String[] rest = text.substring(at + 1).split(";", 2);
    return new Caller(
        0,
        text.substring(0, at),
        "",
        rest[0],
        rest.length == 1 ? UserGroups.LOCAL : UserGroups.UNKNOWN);
  }
}
