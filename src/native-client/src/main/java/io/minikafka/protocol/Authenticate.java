package io.minikafka.protocol;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Bytes;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import java.util.List;

/** API 13. One round trip of a SASL exchange: PLAIN and OAUTHBEARER take one, SCRAM two. */
public final class Authenticate {
  public static final String PLAIN = "PLAIN";
  public static final String OAUTHBEARER = "OAUTHBEARER";

  /** The mechanisms that use a password. */
  public static final List<String> MECHANISMS = List.of(PLAIN, "SCRAM-SHA-256", "SCRAM-SHA-512");

  public record Request(String mechanism, Bytes token) {}

  public record Response(Bytes token) {}

  public static final Call<Request, Response> V1 =
      new Call<>(
          Api.AUTHENTICATE,
          1,
          Messages.of(
              Request::new,
              field("mechanism", Codecs.STR, Request::mechanism),
              field("token", Codecs.BYTES, Request::token)),
          Messages.of(Response::new, field("token", Codecs.BYTES, Response::token)));

  private Authenticate() {}
}
