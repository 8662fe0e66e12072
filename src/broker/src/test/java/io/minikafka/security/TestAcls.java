package io.minikafka.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.caller.Caller;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Acl;
import io.minikafka.security.acl.Authorizer;
import java.util.stream.Stream;

/** ACLs and logins for tests. */
public final class TestAcls {
  public static final String PASSWORD = "password";

  private TestAcls() {}

  /** Reads "allow alice read topic orders [host]". A name that ends in "..." is a prefix. */
  public static Result<Acl> parse(String text) {
    String[] words = text.split(" ", -1);
    return Acl.parse(
        words[1].matches("(User|Group):.*") ? words[1] : "User:" + words[1],
        words.length > 5 ? words[5] : "*",
        words[2],
        words[3],
        words[4].replace("...", ""),
        words[4].endsWith("..."),
        words[0].equals("deny"));
  }

  /** Replaces all ACLs. */
  public static void set(Security security, String... acls) {
    Authorizer authorizer = done(security.authorizer());
    done(authorizer.delete(Caller.BROKER, _ -> true, false).join());
    done(
        authorizer
            .create(Caller.BROKER, Stream.of(acls).map(text -> done(parse(text))).toList(), false)
            .join());
  }

  public static <T> T done(Result<T> result) {
    if (result instanceof Result.Done<T>(T value)) {
      return value;
    }
    throw new AssertionError(result);
  }

  public static byte[] plainToken(String user) {
    return ("\0" + user + "\0" + PASSWORD).getBytes(UTF_8);
  }
}
