package io.minikafka.broker.match;

import static dev.cel.runtime.CelFunctionBinding.fromOverloads;

import dev.cel.runtime.CelFunctionBinding;
import dev.cel.runtime.standard.AddOperator.AddOverload;
import dev.cel.runtime.standard.CelStandardOverload;
import dev.cel.runtime.standard.DivideOperator.DivideOverload;
import dev.cel.runtime.standard.DoubleFunction.DoubleOverload;
import dev.cel.runtime.standard.IntFunction.IntOverload;
import dev.cel.runtime.standard.MultiplyOperator.MultiplyOverload;
import dev.cel.runtime.standard.NegateOperator.NegateOverload;
import dev.cel.runtime.standard.StringFunction.StringOverload;
import dev.cel.runtime.standard.SubtractOperator.SubtractOverload;
import io.minikafka.broker.match.NoResultException.Reason;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decimal arithmetic in place of CEL's binary floating point, in which 0.1 + 0.2 is not 0.3. A
 * result that a double cannot hold is a BigDecimal. Two integers keep CEL's operators. Stateless.
 */
final class Arithmetic {
  /**
   * CEL adds to a function only two or more overloads at once, so the identities are replaced too.
   */
  static final Set<CelStandardOverload> REPLACED =
      Set.of(
          AddOverload.ADD_DOUBLE,
          AddOverload.ADD_STRING,
          SubtractOverload.SUBTRACT_DOUBLE,
          MultiplyOverload.MULTIPLY_DOUBLE,
          DivideOverload.DIVIDE_DOUBLE,
          NegateOverload.NEGATE_INT64,
          NegateOverload.NEGATE_DOUBLE,
          DoubleOverload.DOUBLE_TO_DOUBLE,
          IntOverload.INT64_TO_INT64,
          StringOverload.STRING_TO_STRING);

  private static final int MAX_DIGITS = 2_000;

  private Arithmetic() {}

  static List<CelFunctionBinding> functions() {
    return Stream.of(
            operator(
                '+', CelFunctionBinding.from("join", String.class, String.class, Arithmetic::join)),
            operator('-'),
            operator('*'),
            operator('/'),
            Set.of(CelFunctionBinding.from("decimal", Object.class, Arithmetic::decimal)),
            fromOverloads(
                "-_",
                CelFunctionBinding.from("negate_int", Long.class, x -> Math.negateExact(x)),
                CelFunctionBinding.from("negate_double", Double.class, x -> -x),
                CelFunctionBinding.from("negate_decimal", BigDecimal.class, x -> x.negate())),
            fromOverloads(
                "double",
                CelFunctionBinding.from("same_double", Double.class, x -> x),
                CelFunctionBinding.from(
                    "decimal_to_double", BigDecimal.class, BigDecimal::doubleValue)),
            fromOverloads(
                "int",
                CelFunctionBinding.from("same_int", Long.class, x -> x),
                CelFunctionBinding.from(
                    "decimal_to_int", BigDecimal.class, x -> x.toBigInteger().longValueExact())),
            fromOverloads(
                "string",
                CelFunctionBinding.from("same_string", String.class, x -> x),
                CelFunctionBinding.from("decimal_to_string", BigDecimal.class, Numbers::canonical)))
        .flatMap(Set::stream)
        .toList();
  }

  private static Set<CelFunctionBinding> operator(char symbol, CelFunctionBinding... others) {
    List<CelFunctionBinding> overloads = new ArrayList<>(List.of(others));
    for (Class<? extends Number> type : List.of(Double.class, BigDecimal.class)) {
      overloads.add(
          CelFunctionBinding.from(
              type.getName() + symbol, type, Number.class, (a, b) -> apply(symbol, a, b)));
      overloads.add(
          CelFunctionBinding.from(
              symbol + type.getName(), Long.class, type, (a, b) -> apply(symbol, a, b)));
    }
    return fromOverloads("_" + symbol + "_", overloads);
  }

  private static Number apply(char symbol, Number a, Number b) {
    if (Numbers.of(a) instanceof BigDecimal x
        && Numbers.of(b) instanceof BigDecimal y
        && (symbol != '/' || y.signum() != 0)) {
      return switch (symbol) {
        case '+' -> result(x.add(y));
        case '-' -> result(x.subtract(y));
        case '*' -> result(x.multiply(y));
        default -> quotient(x, y);
      };
    }
    return switch (symbol) {
      case '+' -> a.doubleValue() + b.doubleValue();
      case '-' -> a.doubleValue() - b.doubleValue();
      case '*' -> a.doubleValue() * b.doubleValue();
      default -> a.doubleValue() / b.doubleValue();
    };
  }

  /** A quotient such as 1/3 is rounded to a double. */
  private static Number quotient(BigDecimal x, BigDecimal y) {
    // These digits hold every quotient that ends.
    int digits = x.precision() + 4 * y.precision() + MathContext.DECIMAL64.getPrecision();
    BigDecimal quotient = x.divide(y, new MathContext(digits));
    return quotient.multiply(y).compareTo(x) == 0 ? result(quotient) : quotient.doubleValue();
  }

  private static Number result(BigDecimal exact) {
    if (exact.precision() > MAX_DIGITS || Math.abs(exact.scale()) > MAX_DIGITS) {
      throw new NoResultException(
          Reason.TOO_COSTLY, "a number has more than " + MAX_DIGITS + " digits");
    }
    double real = exact.doubleValue();
    return Numbers.isExactly(exact, real) ? real : exact;
  }

  private static Number decimal(Object value) {
    return switch (Numbers.of(value)) {
      case null ->
          throw new NoResultException(
              Reason.FAILED, "'decimal' needs a number, or a string that holds one");
      case BigDecimal exact -> result(exact);
      case Number notFinite -> notFinite;
    };
  }

  /** Protobuf's 64-bit integers are strings, and the sum of 60 and 5 must not be 605. */
  private static String join(String a, String b) {
    if (Numbers.parse(a) != null && Numbers.parse(b) != null) {
      throw new NoResultException(
          Reason.FAILED,
          "'+' could add or join two numbers in strings; write decimal(a) + decimal(b), or string(bytes(a) + bytes(b))");
    }
    return a + b;
  }
}
