package io.minikafka.broker.match;

import static io.minikafka.broker.match.ExpressionTest.evaluate;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Filters agree with BigDecimal and Instant, however the values are written. */
@Scaled
@Extended
class ComparisonPropertiesTest {
  private static final int ROUNDS = Scale.of(500, 50_000);

  private final Random random = new Random(Long.getLong("seed", 1));

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static void assertOrder(int sign, String a, String b, String json) {
    String all = "[%1$s < %2$s, %1$s <= %2$s, %1$s > %2$s, %1$s >= %2$s]".formatted(a, b);
    assertEquals(
        "[%b,%b,%b,%b]".formatted(sign < 0, sign <= 0, sign > 0, sign >= 0),
        evaluate(all, () -> json),
        all + json);
  }

  private static void assertEquality(boolean equal, String a, String b, String json) {
    String all = "[%1$s == %2$s, %1$s != %2$s, %1$s in [%2$s]]".formatted(a, b);
    assertEquals(
        "[%b,%b,%b]".formatted(equal, !equal, equal), evaluate(all, () -> json), all + json);
  }

  private BigDecimal number() {
    var digits = new BigInteger(oneOf(List.of(3, 12, 53, 54, 64, 130)), random);
    return new BigDecimal(
        random.nextBoolean() ? digits : digits.negate(),
        oneOf(List.of(0, 0, 2, 2, 18, -3, 324, -400)));
  }

  private String write(BigDecimal number) {
    return oneOf(
        List.of(
            number.toString(),
            number.toPlainString(),
            number.setScale(number.scale() + 2).toPlainString()));
  }

  @Test
  void numbersAgreeWithBigDecimal() {
    for (int i = 0; i < ROUNDS; i++) {
      BigDecimal a = number();
      BigDecimal b = oneOf(List.of(a, a.add(a.ulp()), number()));
      String json =
          "{\"a\":%s,\"b\":%s,\"textA\":\"%s\",\"textB\":\"%s\"}"
              .formatted(write(a), write(b), write(a), write(b));
      String left = oneOf(List.of("value.a", "value.textA"));
      String right = oneOf(List.of("value.b", "value.textB", "'" + write(b) + "'"));

      assertOrder(a.compareTo(b), left, right, json);
      assertEquality(a.compareTo(b) == 0, "value.a", "value.b", json);
      assertEquality(a.compareTo(b) == 0, left, "decimal(" + right + ")", json);
      String computed = "decimal(%1$s) * decimal(%2$s) - decimal(%1$s) + 1".formatted(left, right);
      BigDecimal expected = a.multiply(b).subtract(a).add(BigDecimal.ONE);
      assertEquals(0, expected.compareTo(new BigDecimal(evaluate(computed, () -> json))), json);
    }
  }

  private Instant time() {
    long range = oneOf(List.of(100_000L, 4_000_000_000L, Long.MAX_VALUE / 1_000));
    return Instant.ofEpochSecond(random.nextLong(-range, range), random.nextInt(1_000_000_000))
        .truncatedTo(oneOf(List.of(ChronoUnit.NANOS, ChronoUnit.MILLIS, ChronoUnit.MINUTES)));
  }

  private String write(Instant time) {
    var local = time.atOffset(ZoneOffset.ofTotalSeconds(900 * random.nextInt(-48, 57)));
    String pattern = "uuuu-MM-dd HH:mm:ss.SSSSSSSSS" + oneOf(List.of(" xxx", "xx", "X"));
    return oneOf(
        List.of(
            time.toString(),
            local.toString(),
            local.format(DateTimeFormatter.ofPattern(pattern, Locale.ROOT))));
  }

  @Test
  void timesAgreeWithInstant() {
    for (int i = 0; i < ROUNDS; i++) {
      Instant a = time();
      Instant b = oneOf(List.of(a, a.minusNanos(1), a.plusMillis(250), time()));
      String json = "{\"a\":\"%s\",\"b\":\"%s\"}".formatted(write(a), write(b));
      String right = oneOf(List.of("value.b", "'" + write(b) + "'"));

      assertOrder(a.compareTo(b), "value.a", right, json);
      assertEquality(a.equals(b), "value.a", right, json);
    }
  }
}
