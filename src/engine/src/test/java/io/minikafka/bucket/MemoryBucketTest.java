package io.minikafka.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.bucket.MemoryBucket.Fault;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MemoryBucketTest extends BucketContract {
  private final MemoryBucket memory = new MemoryBucket();

  @Override
  Bucket open(String prefix) {
    return memory;
  }

  @Test
  void failedPutsTakeEffectAsTheirFaultSays() {
    for (Fault fault : Set.of(Fault.UNAVAILABLE, Fault.REFUSED, Fault.LOST_RESPONSE, Fault.LATE)) {
      assertThrows(BucketException.class, () -> memory.always(fault).put("" + fault, new byte[1]));
    }
    assertEquals(Set.of("LOST_RESPONSE"), memory.objects().keySet());
    memory.newClient().deliverLate();
    assertEquals(Set.of("LOST_RESPONSE", "LATE"), memory.objects().keySet());
  }

  @Test
  void aDuplicateOverwritesANewerPut() throws IOException {
    memory.always(Fault.DUPLICATED).put("owner", new byte[1]);
    memory.always(Fault.NONE).put("owner", new byte[2]);
    memory.deliverLate();
    assertEquals(1, memory.get("owner", 10).length);
  }
}
