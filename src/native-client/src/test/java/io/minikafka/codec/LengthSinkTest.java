package io.minikafka.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LengthSinkTest {
  private static <T> void isAsLongAsIsWritten(Codec<T> codec, T value) {
    assertEquals(BufferSink.encode(codec, value).remaining(), LengthSink.of(codec, value));
  }

  @Test
  void everyKindOfFieldCounts() {
    isAsLongAsIsWritten(Codecs.U8, 7);
    isAsLongAsIsWritten(Codecs.U16, 7);
    isAsLongAsIsWritten(Codecs.U32, 7);
    isAsLongAsIsWritten(Codecs.U64, 7L);
    isAsLongAsIsWritten(Codecs.ID, new UUID(1, 2));
    isAsLongAsIsWritten(Codecs.list(Codecs.STR), List.of("", "abc", "\u00e9"));
    isAsLongAsIsWritten(Codecs.list(Codecs.BLOB), List.of(Bytes.of(new byte[9]), Bytes.EMPTY));
  }
}
