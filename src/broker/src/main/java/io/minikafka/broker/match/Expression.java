package io.minikafka.broker.match;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cel.runtime.CelFunctionBinding;
import dev.cel.runtime.CelLateFunctionBindings;
import dev.cel.runtime.CelRuntime;
import io.minikafka.broker.match.FieldPattern.Regex;
import io.minikafka.broker.match.NoResultException.Reason;
import io.minikafka.result.Result;
import io.minikafka.text.DisplayFormat;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;

/** A compiled CEL expression about a record, as docs/develop/search.md describes it. Immutable. */
public final class Expression {
  /** The estimated heap for a node of the program or an instruction of a regular expression. */
  private static final int NODE_BYTES = 150;

  /** The buffers of a regular expression's matcher, in nodes. */
  static final int MATCHER_SIZE = 80;

  private final CelRuntime.Program program;
  private final Projection variables;
  private final Map<String, Regex> patterns;
  private final int size;

  Expression(
      CelRuntime.Program program, Projection variables, Map<String, Regex> patterns, int size) {
    this.program = program;
    this.variables = variables;
    this.patterns = patterns;
    this.size = size;
  }

  /**
   * @param field the field of the request, for an error
   * @param name what the error's message calls the expression
   */
  public static Result<Expression> compile(String field, String name, String text) {
    return ExpressionCompiler.compile(field, name, text);
  }

  /** What it holds between records. */
  public int heapBytes() {
    return NODE_BYTES * size;
  }

  /** The predicate throws {@link NoResultException}. One thread at a time. */
  public Predicate<RecordSource> asFilter(TimeLimit limit) {
    Function<RecordSource, Object> evaluator = evaluator(limit);
    return record -> {
      Object result = evaluator.apply(record);
      if (result instanceof Boolean matches) {
        return matches;
      }
      throw new NoResultException(
          Reason.FAILED, "its result is " + Comparisons.kind(result) + ", not true or false");
    };
  }

  /** The function throws {@link NoResultException}. One thread at a time. */
  public Function<RecordSource, ColumnText> asColumn(TimeLimit limit) {
    return evaluator(limit).andThen(ColumnText::of);
  }

  @SuppressWarnings("Immutable") // CEL calls the matchers only on the evaluating thread.
  private Function<RecordSource, Object> evaluator(TimeLimit limit) {
    Map<String, FieldMatcher> matchers = new HashMap<>();
    patterns.forEach((text, regex) -> matchers.put(text, regex.matcher(DisplayFormat.TEXT, limit)));
    var functions =
        CelLateFunctionBindings.from(
            CelFunctionBinding.from(
                "matches",
                String.class,
                String.class,
                (text, pattern) -> {
                  ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(UTF_8));
                  return Objects.requireNonNull(matchers.get(pattern))
                      .matches(bytes, 0, bytes.limit());
                }));
    return record -> new Evaluation(record, variables, limit).run(program, functions);
  }
}
