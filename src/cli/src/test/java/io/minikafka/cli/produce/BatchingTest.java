package io.minikafka.cli.produce;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatchingTest {
  @ParameterizedTest
  @CsvSource({
    "0,       32, 128, 0",
    "2,       32, 128, 0",
    "128,     32, 128, 0",
    "200,     32, 200, 1000",
    "512,     32, 512, 1000",
    "9000000, 32, 512, 1000",
    "512,     16, 256, 1000",
    "512,     3,  128, 1000"
  })
  void onlyAFileThatFillsManyBatchesGetsLargeOnes(
      long fileMiB, int bufferedMiB, int batchKiB, int lingerMs) {
    assertEquals(
        new Batching(batchKiB << 10, lingerMs), Batching.of(fileMiB << 20, bufferedMiB << 20));
  }
}
