package io.minikafka.text;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads an access token as people save it. Errors never quote the content. */
public final class BearerToken {
  /** The token syntax of RFC 6750. Quotes come from jq, and the prefix from a copied header. */
  private static final Pattern TOKEN =
      Pattern.compile("\uFEFF?\\s*(\"?)(?:(?i:bearer) +)?(?<token>[\\w.~+/-]+=*)\\1\\s*");

  private BearerToken() {}

  public static String read(Path file) throws IOException {
    return parse(file.toString(), PasswordFile.text(file));
  }

  /** The token in text that was read from the named source. */
  public static String parse(String source, String text) throws IOException {
    Matcher matcher = TOKEN.matcher(text);
    if (!matcher.matches()) {
      throw new IOException(source + " must contain only the access token, on one line");
    }
    return matcher.group("token");
  }
}
