package io.minikafka.log.recoverypoint.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.directory.Backup;
import io.minikafka.log.PersianNames;
import io.minikafka.log.file.LogFiles;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@Extended
class RecoveryPointTest {
  @Test
  void namesWithOtherDigitsAreReadInAsciiAndInOrder() throws IOException {
    String segment = LogFiles.logName(1234567890);
    byte[] stored = point("remote", PersianNames.of(segment)).encode();
    assertEquals(point(segment, "remote"), RecoveryPoint.decode("point", stored));
  }

  private static RecoveryPoint point(String... names) {
    return new RecoveryPoint(
        new Backup.Manifest(1, 0, 1, 1, 0),
        List.of(),
        Stream.of(names)
            .map(name -> new RecoveryPoint.File(new UUID(1, 2) + "/0/" + name, List.of()))
            .toList());
  }
}
