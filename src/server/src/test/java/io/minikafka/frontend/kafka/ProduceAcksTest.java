package io.minikafka.frontend.kafka;

import static io.minikafka.frontend.kafka.DataRequests.batch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ProduceAcksTest {
  static IntStream versions() {
    return IntStream.rangeClosed(3, ApiKeys.PRODUCE.latestVersion());
  }

  @ParameterizedTest
  @MethodSource("versions")
  void completeRequestShowsItsAcks(int version) {
    for (String clientId : new String[] {null, "", "client"}) {
      for (int acks : List.of(-1, 0, 1)) {
        ByteBuffer request = encode(header(version).setClientId(clientId), produce(acks));
        assertEquals(acks == 0, ProduceAcks.mayBeZero(request));
      }
    }
    for (int idBytes : List.of(1, 127, 255)) {
      var transactional = produce(-1).setTransactionalId("\0".repeat(idBytes));
      assertFalse(ProduceAcks.mayBeZero(encode(header(version), transactional)));
    }
  }

  @ParameterizedTest
  @MethodSource("versions")
  void noHeadOfAOneWayRequestIsTakenForAnother(int version) {
    ByteBuffer request = encode(header(version).setClientId("client"), produce(0));

    for (int bytes = 0; bytes <= request.remaining(); bytes++) {
      assertTrue(ProduceAcks.mayBeZero(request.slice(0, bytes)), bytes + " bytes");
    }
  }

  @Test
  void taggedFieldsInTheHeaderHideNoOneWayRequest() {
    RequestHeaderData header = header(9);
    header.unknownTaggedFields().add(new RawTaggedField(7, new byte[] {1, 2, 3}));

    assertTrue(ProduceAcks.mayBeZero(encode(header, produce(0))));
  }

  private static RequestHeaderData header(int version) {
    return new RequestHeaderData().setRequestApiVersion((short) version);
  }

  private static ProduceRequestData produce(int acks) {
    return new DataRequests("t", Uuid.ZERO_UUID).produce(acks, batch("none", "x"));
  }

  private static ByteBuffer encode(RequestHeaderData header, ProduceRequestData body) {
    short version = header.requestApiVersion();
    return RequestUtils.serialize(
        header, ApiKeys.PRODUCE.requestHeaderVersion(version), body, version);
  }
}
