package io.minikafka.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NameFamilyTest {
  private static final List<String> HEALTHY =
      List.of(
          "connect-cluster",
          "prod-connect",
          "com.example.invoices",
          "invoices",
          "s3-sink",
          "k8s-events",
          "_confluent-ksql",
          "webshops",
          "заказы");

  private final Random random = new Random(1);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "webshop-{uuid}",
        "{uuid}",
        "{uuid}-webshop",
        "{number}",
        "anonymous.{uuid}",
        "console-consumer-{number}",
        "consumer{number}",
        "billing-7d9f8b6c4-{letters}",
        "billing-{letters}",
        "prod-webshop-{uuid}",
        "com.example.webshop_{letters}",
        "b2b-portal-{uuid}"
      })
  void generatedNamesAreOneFamilyWithoutTheOthers(String pattern) {
    List<String> names = new ArrayList<>(HEALTHY);
    Stream.generate(() -> name(pattern)).limit(1000).forEach(names::add);

    NameFamily family = NameFamily.largest(names);

    assertEquals(1000, family.count());
    assertEquals(List.of(), HEALTHY.stream().filter(family::contains).toList());
    assertTrue(Stream.generate(() -> name(pattern)).limit(20_000).allMatch(family::contains));
  }

  @Test
  void theNextDeploymentOfAPodIsInItsFamily() {
    var names = Stream.generate(() -> name("billing-bc7d9f8b6-{letters}")).limit(100).toList();
    assertTrue(NameFamily.largest(names).contains("billing-5f6c7d8b9-xkbpq"));
  }

  @Test
  void weightsDecide() {
    var names = List.of("a-1", "a-2", "large");
    assertEquals("'a-*'", NameFamily.largest(names).label());
    assertEquals(
        "'large'",
        NameFamily.largest(names, name -> name, name -> name.equals("large") ? 3 : 1).label());
  }

  @Test
  void aSingleNameIsNotDominant() {
    assertFalse(NameFamily.largest(List.of("billing", "invoices", "webshop")).isDominant());
    assertTrue(NameFamily.largest(List.of("billing", "webshop-1", "webshop-2")).isDominant());
  }

  @Test
  void aLabelIsShortAndPrintable() {
    assertEquals("'a\\n*'", NameFamily.largest(List.of("a\n1", "a\n2")).label());
    assertEquals(102, NameFamily.largest(List.of("x".repeat(30_000))).label().length());
  }

  @Test
  void withoutNamesTheFamilyIsEmpty() {
    assertFalse(NameFamily.largest(List.of()).contains(""));
    assertTrue(NameFamily.largest(List.of("")).contains(""));
  }

  private String name(String pattern) {
    return pattern
        .replace("{uuid}", new UUID(random.nextLong(), random.nextLong()).toString())
        .replace("{number}", String.valueOf(random.nextInt(100_000)))
        .replace("{letters}", new String(random.ints(5, 'a', 'z' + 1).toArray(), 0, 5));
  }
}
