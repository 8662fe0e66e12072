package io.minikafka.protocol;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import java.util.List;

/** API 14. Tells a producer which hash placed a topic's keys. */
public final class InferKeyHash {
  public record Request(String topic) {}

  public record Response(String hash, int sampledKeys, int misplacedKeys, List<String> fitting) {}

  public static final Call<Request, Response> V1 =
      new Call<>(
          Api.INFER_KEY_HASH,
          1,
          Messages.of(Request::new, field("topic", Codecs.STR, Request::topic)),
          Messages.of(
              Response::new,
              field("hash", Codecs.STR, Response::hash),
              field("sampledKeys", Codecs.U32, Response::sampledKeys),
              field("misplacedKeys", Codecs.U32, Response::misplacedKeys),
              field("fitting", Codecs.list(Codecs.STR), Response::fitting)));

  private InferKeyHash() {}
}
