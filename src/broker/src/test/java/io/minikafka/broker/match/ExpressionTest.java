package io.minikafka.broker.match;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.text.DisplayFormat;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ExpressionTest {
  private static final String ORDER =
      """
      {"id": 9007199254740993, "proto": "9007199254740993", "huge": 18446744073709551615,
       "total": 19.90, "exact": 12345678901234567.89, "name": "M\\u00fcller", "coupon": null,
       "paid": true, "at": "2026-01-31T13:00:00+01:00", "content-type": "a", "nan": NaN,
       "items": [{"sku": "A-1", "count": 2}, {"sku": "B-2", "count": "10"}]}\
      """;

  private record Source(Supplier<String> text) implements RecordSource {
    @Override
    public Payload key() {
      return new Payload(UTF_8.encode("273"), DisplayFormat.AUTO);
    }

    @Override
    public Payload value() {
      String value = text.get();
      return value == null ? null : new Payload(UTF_8.encode(value), DisplayFormat.AUTO);
    }

    @Override
    public void forEachHeader(BiConsumer<ByteBuffer, ByteBuffer> action) {
      action.accept(UTF_8.encode("trace-id"), UTF_8.encode("first"));
      action.accept(UTF_8.encode("trace-id"), UTF_8.encode("last"));
      action.accept(UTF_8.encode("binary"), ByteBuffer.wrap(new byte[] {0, -1}));
      action.accept(UTF_8.encode("none"), null);
    }

    @Override
    public int partition() {
      return 2;
    }

    @Override
    public long offset() {
      return 7;
    }

    @Override
    public long timestampMs() {
      return 1_769_860_800_000L;
    }
  }

  /** The result as a column shows it, the reason for having none, or the refusal. */
  static String evaluate(String expression, Supplier<String> value) {
    try {
      return switch (Expression.compile("filter", "it", expression)) {
        case Result.Done<Expression>(Expression compiled) ->
            compiled.asColumn(new TimeLimit(() -> 0)).apply(new Source(value)).text();
        case Result.Refused<Expression>(Refusal refusal) -> refusal.message();
      };
    } catch (NoResultException e) {
      return e.reason() + ": " + e.detail();
    }
  }

  /** Each line is an expression, an arrow and its result. "…" ends a prefix of the result. */
  private static void assertResults(String value, String table) {
    assertAll(
        table
            .lines()
            .map(line -> line.split(" → ", 2))
            .map(row ->
                () -> {
                  String result = evaluate(row[0], () -> value);
                  String prefix = row[1].replace("…", "");
                  boolean agrees = row[1].endsWith("…") && result.startsWith(prefix);
                  assertEquals(row[1], agrees ? row[1] : result, row[0]);
                }));
  }

  @Test
  void numbersCompareExactlyAlsoInStrings() {
    assertResults(
        ORDER,
        """
        value.id == 9007199254740993 → true
        value.id == 9007199254740992 → false
        value.id == 9007199254740992.0 → false
        value.proto == 9007199254740993 → true
        value.proto > 9007199254740992 → true
        value.proto in [1, 9007199254740993] → true
        value.huge == 18446744073709551615u → true
        value.huge == 18446744073709551614u → false
        value.total == 19.9 && value.total < 20 → true
        value.exact → 12345678901234567.89
        value.total * 1000000.0 → 19900000
        value.nan > 1 || value.nan == value.nan → false
        value.items[1].count > "9" → true
        key == 273 && key == "273" && key != "0273" → true
        """);
  }

  @Test
  void timesCompareByValue() {
    assertResults(
        """
        {"at": ["2026-01-31T11:30:00Z", "2026-01-31T12:00:00Z", "2026-01-31T12:00:00.250Z", "2026-01-31T12:30:00Z"],
         "local": "2026-01-31T12:00", "day": "2026-01-31", "clock": "09:30", "took": "10.500s"}\
        """,
        """
        value.at.map(at, at >= "2026-01-31T12:00:00Z") → [false,true,true,true]
        value.at.map(at, at >= "2026-01-31T13:00:00+01:00") → [false,true,true,true]
        value.at.map(at, at >= "2026-01-31 13:00:00.000 +01:00") → [false,true,true,true]
        value.at.map(at, at >= "2026-01-31 12:00:00 UTC") → [false,true,true,true]
        "2026-01-31T13:00+01:00[Europe/Berlin]" in value.at → true
        timestamp == "2026-01-31 13:00:00 +0100 CET" && timestamp == "2026-01-31 13:00:00,0+01" → true
        value.at[0] > value.day && timestamp < "2026-02-01" && value.local > value.day → true
        value.local == "2026-01-31 12:00:00" && value.clock == "09:30:00" && value.clock > "9:00" → true
        value.took > "9s" && value.took == duration("10500ms") && value.took < "PT1M" → true
        value.at[0] != "" && value.day != "2026-01-31-a" → true
        value.at[0] >= "2026-01-31 12:00:00" → FAILED: cannot compare a time without a zone with a time…
        value.at[0] != value.local → FAILED: cannot compare a time with a time without a zone…
        value.at[0] != "2026-02-30T12:00:00Z" → FAILED: …
        value.at[0] < "yesterday" → FAILED: …
        value.at[0] < "13:00" → FAILED: …
        "2026-01-31 12:00 CET" < "2026-01-31 12:00 EST" → FAILED: …
        timestamp in ["today"] → FAILED: …
        """);
  }

  @Test
  void decimalsAreExactOrRefused() {
    assertResults(
        """
        {"old": "9.50", "new": "10.50", "a": 0.1, "b": 0.2, "tiny": 1e-400, "vast": 1e400,
         "x": 12345678901234567.890, "y": 12345678901234567.89, "byId": {"5": 1}, "max": "Infinity"}\
        """,
        """
        value.new > value.old && "20.00" < "100.00" && "+9" < "+10" && ".5" > "0.4" → true
        value.tiny > 0 && value.vast < "1e401" && value.max > 1 && value.x == value.y → true
        value.y == 12345678901234567.89 → it is invalid: 12345678901234567.89 would be rounded; write decimal("12345678901234567.89")
        "😀" == "" || value.a > -1e-400 → it is invalid: …
        value.y == decimal("12345678901234567.89") → true
        value.old == "9.5" → FAILED: "9.50" and "9.5" are the same number but different text…
        value.old == 9.5 && value.old in ["9.5", "9.50"] && value.old != "9.51" → true
        value.old < "n/a" → FAILED: …
        bytes(value.old) < bytes("n/a") && "a" < "b" → true
        value.a + value.b == 0.3 && value.a * 3 == 0.3 && 0.3 / value.a == 3 → true
        value.old + value.new → FAILED: '+' could add or join…
        value.old + " EUR" → 9.50 EUR
        decimal(value.y) - 1 → 12345678901234566.89
        [int(decimal(value.y)), double(decimal(value.old)), string(-decimal(value.y))] → [12345678901234567,9.5,"-12345678901234567.89"]
        [7 / 2, 1.0 / 3.0, 1.0 / 0.0] → [3,0.3333333333333333,"Infinity"]
        decimal("4e73920815") + 1 → TOO_COSTLY: …
        5 in value.byId && !(6 in value.byId) && !(2 in [1, "a"]) → true
        value.byId in [5] → FAILED: cannot compare an object with a number
        """);
  }

  @Test
  void readsEveryPartOfARecord() {
    assertResults(
        ORDER,
        """
        value.name → Müller
        value.name.matches("(?i)^mü") && value.name.endsWith("er") → true
        value["content-type"] → a
        value.items.exists(item, item.sku == "B-2") → true
        value.items.filter(value, value.count > 5).map(i, i.sku) → ["B-2"]
        value.items[0] == {"sku": "A-1", "count": 2.0} → true
        [has(value.coupon), has(value.other), value.coupon == null, value.name != null] → [true,false,true,true]
        value.other == 1 || value.paid → true
        type(value.name) == string → true
        type(value.id) → int
        headers → {"trace-id":"last","binary":"00ff","none":null}
        headers.binary == b"\\x00\\xff" && "none" in headers → true
        [partition, offset, timestamp] → [2,7,"2026-01-31T12:00:00Z"]
        timestamp == value.at && timestamp >= 1769860800000 → true
        timestamp < timestamp("2026-01-31T12:00:00Z") + duration("1s") → true
        """);
    assertResults(null, "value == null → true");
    assertResults("[INFO] started", "value.startsWith('[INFO]') → true");
    assertResults("\uFEFF {\"a\": 1, \"a\": 2}\r\n", "value.a → 2");
  }

  @Test
  void saysWhyThereIsNoResult() {
    assertResults(
        ORDER,
        """
        value.other != 1 → MISSING_FIELD: there is no field 'other'
        value.coupon.code == 1 → MISSING_FIELD: there is no field 'code'
        headers["a b"] == "c" → MISSING_FIELD: there is no field 'a b'
        value.items[5].sku == "a" → MISSING_FIELD: …
        value.paid == "true" → FAILED: cannot compare a boolean with a string
        timestamp > "yesterday" → FAILED: cannot compare a string with a time; write a time as…
        value.name * 2 > 1 → FAILED: '*' does not accept these types; convert them with…
        value.id.matches("9") → FAILED: 'matches' does not accept these types…
        value.id / 0 == 1 → FAILED: …
        """);
    assertResults("{\"a\":1}{\"a\":1}", "value.a → WRONG_FORMAT: the value is not JSON");
  }

  @Test
  void wrongExpressionIsRefusedWithItsFix() {
    assertResults(
        ORDER,
        """
        value.id = 1 → it is invalid: unexpected token after expression at character 10; write it like…
        value.a == 1 and value.b == 2 → it is invalid: …
        value.id == → it is invalid: …
        value.name == "a → it is invalid: …
        value.state == PAID → it is invalid: 'PAID' is unknown; write value.PAID for a field or "PAID" for text…
        value.name.startswith("M") → it is invalid: there is no function 'startswith'…
        value.name.matches("(") → it is invalid: the pattern of 'matches' is not a valid RE2…
        value.name.matches("((a{1000}){1000}){1000}") → it is invalid: the pattern of 'matches' is not…
        value.name.matches(key) → it is invalid: the pattern of 'matches' must be text in quotes
        google.protobuf.Int64Value{value: 1} → it is invalid: it cannot create messages
        """);
    for (String deep :
        new String[] {
          "(".repeat(2_000) + "1" + ")".repeat(2_000),
          "1" + "+1".repeat(2_000),
          "key" + ".a".repeat(2_000)
        }) {
      assertTrue(evaluate(deep, () -> ORDER).startsWith("it is invalid"));
    }
  }

  @Test
  void memoryAndIterationsAreLimited() {
    String doubling = "[value.name]" + ".map(s, s + s + s + s)".repeat(20);
    String nesting = "[1]" + ".map(a, [a, a, a, a])".repeat(20);
    String numbers = "[" + "1,".repeat(400) + "1]";
    assertResults(
        ORDER,
        doubling
            + " != null || true → TOO_COSTLY: it needs more than…\n"
            + nesting
            + " → TOO_COSTLY: it needs more than…");
    assertResults(numbers, "value.all(a, value.all(b, a == b)) → TOO_COSTLY: …");
    assertResults("[".repeat(300), "value.a → TOO_COSTLY: its JSON is nested too deeply…");
  }

  @Test
  void fieldsThatAreNotReadTakeNoMemory() {
    assertResults(
        "{\"blob\":\"" + "x".repeat(MemoryLimit.MAX_BYTES / 2 + 1) + "\",\"id\":1}",
        """
        value != null && has(value.blob) && value.id == 1 → true
        size(value.blob) → TOO_COSTLY: it needs more than…
        """);
  }

  /** This is how a search learns that it must wait for a schema. */
  @Test
  void exceptionOfTheRecordIsNotAbsorbed() {
    var pending = new IllegalStateException();
    Supplier<String> value =
        () -> {
          throw pending;
        };

    assertSame(
        pending,
        assertThrows(IllegalStateException.class, () -> evaluate("value.a == 1 || true", value)));
    assertEquals("false", evaluate("offset == 1 && value.a == 1", value));
  }
}
