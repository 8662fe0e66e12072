package io.minikafka.cli.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataLossTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          retention.ms=200 | retention.ms=199 | true
          retention.ms=200 | '' | true
          retention.ms=50 | '' | false
          '' | retention.ms=99 | true
          '' | retention.ms=-1 | false
          retention.ms=-1 | retention.ms=999999 | true
          '' | retention.bytes=1000 | true
          '' | retention.bytes=-5 | false
          '' | cleanup.policy=compact | true
          cleanup.policy=compact | '' | true
          cleanup.policy= | '' | true
          cleanup.policy=compact | retention.ms=-1 | false
          cleanup.policy=compact,delete | cleanup.policy=delete,compact | false
          cleanup.policy=compact,delete | cleanup.policy=compact | false
          cleanup.policy=compact | cleanup.policy=compact retention.ms=1 | false
          cleanup.policy=compact | cleanup.policy=compact delete.retention.ms=1 | true
          cleanup.policy=compact min.compaction.lag.ms=9 | cleanup.policy=compact | true
          deletion.protection.enable=true | '' | true
          deletion.protection.enable=true | deletion.protection.enable=false | false
          """)
  void comparesEffectiveValues(String before, String after, boolean deletes) {
    assertEquals(deletes, !DataLoss.between(configs(before), configs(after)).isEmpty());
  }

  private static Configs configs(String own) {
    String defaults =
        "cleanup.policy=delete retention.ms=100 retention.bytes=-1 delete.retention.ms=100 min.compaction.lag.ms=0 ";
    return new Configs(pairs(defaults + own), pairs(own));
  }

  private static Map<String, String> pairs(String text) {
    return Pattern.compile("(\\S+)=(\\S*)")
        .matcher(text)
        .results()
        .collect(Collectors.toMap(pair -> pair.group(1), pair -> pair.group(2), (_, last) -> last));
  }
}
