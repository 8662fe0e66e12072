package io.minikafka.protocol;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import java.util.List;

/**
 * API 11. The handshake, which identifies both sides and lists the server's capabilities. The
 * layout of version 1 never changes.
 */
public final class Hello {
  /**
   * @param client the client's name
   * @param version the client's version
   */
  public record Request(String client, String version) {}

  /**
   * @param maxFrame the largest frame that the server accepts, in bytes
   * @param mechanisms the SASL mechanisms for {@link Authenticate}
   */
  public record Response(
      String clusterId,
      String serverVersion,
      int node,
      int maxFrame,
      boolean authRequired,
      List<String> mechanisms,
      List<ApiVersions> apis) {}

  public record ApiVersions(int api, int min, int max) {}

  public static final Call<Request, Response> V1 =
      new Call<>(
          Api.HELLO,
          1,
          Messages.of(
              Request::new,
              field("client", Codecs.STR, Request::client),
              field("version", Codecs.STR, Request::version)),
          Messages.of(
              Response::new,
              field("clusterId", Codecs.STR, Response::clusterId),
              field("serverVersion", Codecs.STR, Response::serverVersion),
              field("node", Codecs.U32, Response::node),
              field("maxFrame", Codecs.U32, Response::maxFrame),
              field("authRequired", Codecs.BOOL, Response::authRequired),
              field("mechanisms", Codecs.list(Codecs.STR), Response::mechanisms),
              field(
                  "apis",
                  Codecs.list(
                      Messages.of(
                          ApiVersions::new,
                          field("api", Codecs.U8, ApiVersions::api),
                          field("min", Codecs.U8, ApiVersions::min),
                          field("max", Codecs.U8, ApiVersions::max))),
                  Response::apis)));

  private Hello() {}
}
