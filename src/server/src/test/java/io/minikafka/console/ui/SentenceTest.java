package io.minikafka.console.ui;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SentenceTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          the topic exists                   | The topic exists.
          lost: offsets 1 to 2               | Lost: offsets 1 to 2.
          Done.                              | Done.
          retention.ms is 0                  | retention.ms is 0.
          preallocate is 0                   | preallocate is 0.
          orders-0: offset 1 is corrupt      | orders-0: offset 1 is corrupt.
          did you mean flush.ms?             | Did you mean flush.ms?
          add --accept-loss to restore it    | Check "Accept loss" to restore it.
          choose another one with --at       | Choose another one from the list.
          run 'minikafka schedule resume a'  | Resume it.
          check 'minikafka schedule jobs a'  | Check its Jobs tab.
          """)
  void aMessageBecomesASentenceAndNamesKeepTheirCase(String message, String shown) {
    assertEquals(shown, Sentence.of(message));
  }
}
