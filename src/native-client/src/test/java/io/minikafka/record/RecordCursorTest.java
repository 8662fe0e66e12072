package io.minikafka.record;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.record.Entry.Problem;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordCursorTest {
  private final byte[] first = Raw.plain(4, "k", "v");
  private final byte[] bytes = Raw.join(first, Raw.spanning(5, Entry.KIND_GAP, 3));

  @Test
  void visitsEveryEntryEvenIfTheCallerOverwritesIt() {
    RecordCursor cursor = new RecordCursor(Raw.buffer(bytes), 0, bytes.length);
    List<String> seen = new ArrayList<>();
    while (cursor.next()) {
      seen.add(cursor.type() + " " + cursor.offset() + "-" + cursor.nextOffset());
      Arrays.fill(bytes, cursor.position(), cursor.end(), (byte) -1);
    }
    assertEquals(List.of("RECORD 4-5", "GAP 5-8"), seen);
    assertEquals(Problem.NONE, cursor.problem());
  }

  @Test
  void stopsAtATruncatedEntry() {
    for (int limit = first.length + 1; limit < bytes.length; limit++) {
      RecordCursor cursor = new RecordCursor(Raw.buffer(bytes), 0, limit);
      assertTrue(cursor.next());
      assertFalse(cursor.next());
      assertEquals(Problem.SHORT, cursor.problem());
      assertEquals(first.length, cursor.position());
    }
  }

  @Test
  void anUnknownKindFailsEveryRead() {
    RecordReader reader = new RecordReader(Raw.buffer(Raw.join(Raw.spanning(3, 99, 1), first)), 3);
    for (int i = 0; i < 2; i++) {
      assertEquals(3, assertThrows(CorruptEntryException.class, reader::next).offset());
    }
  }
}
