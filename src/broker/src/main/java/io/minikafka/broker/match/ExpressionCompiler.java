package io.minikafka.broker.match;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelIssue;
import dev.cel.common.CelOptions;
import dev.cel.common.CelSource;
import dev.cel.common.CelValidationException;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.parser.CelParser;
import dev.cel.parser.CelParserFactory;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelFunctionBinding;
import dev.cel.runtime.CelFunctionOverload;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelRuntimeFactory;
import dev.cel.runtime.CelStandardFunctions;
import dev.cel.runtime.CelStandardFunctions.StandardFunction;
import io.minikafka.broker.match.FieldPattern.Regex;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.text.Printable;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/**
 * Parses one expression, checks its names, and finds the fields that it reads. CEL's type checker
 * is not used: records have no declared types, and it would reject what {@link Comparisons} allows.
 * The library loads with this class, at the first expression. Used once.
 */
final class ExpressionCompiler {
  /** Nodes of the syntax tree and instructions of its regular expressions together. */
  private static final int MAX_SIZE = 2_000;

  private static final int MAX_DEPTH = 32;
  private static final int MAX_ITERATIONS = 100_000;

  private static final List<String> VARIABLES =
      List.of("key", "value", "headers", "partition", "offset", "timestamp");
  private static final Set<String> TYPES =
      Set.of("bool", "bytes", "double", "int", "list", "map", "null_type", "string", "uint");

  // A receiver counts as an argument.
  private static final Set<String> UNARY =
      Set.of(
          "size",
          "bool",
          "bytes",
          "decimal",
          "double",
          "int",
          "uint",
          "string",
          "timestamp",
          "duration",
          "dyn",
          "type");
  private static final Set<String> BINARY = Set.of("contains", "startsWith", "endsWith", "matches");
  private static final Set<String> TIME_PARTS =
      Set.of(
          "getFullYear",
          "getMonth",
          "getDayOfYear",
          "getDayOfMonth",
          "getDate",
          "getDayOfWeek",
          "getHours",
          "getMinutes",
          "getSeconds",
          "getMilliseconds");

  private static final CelOptions OPTIONS =
      CelOptions.current()
          .enableHeterogeneousNumericComparisons(true)
          .enablePrattParser(true)
          .maxParseRecursionDepth(MAX_DEPTH)
          .comprehensionMaxIterations(MAX_ITERATIONS)
          .build();

  private static final CelParser PARSER =
      CelParserFactory.standardCelParserBuilder()
          .setOptions(OPTIONS)
          .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
          .build();

  /** CEL's {@code matches} would compile its pattern for each record, and without a size limit. */
  private static final Set<StandardFunction> REPLACED =
      Set.of(
          StandardFunction.EQUALS,
          StandardFunction.NOT_EQUALS,
          StandardFunction.LESS,
          StandardFunction.LESS_EQUALS,
          StandardFunction.GREATER,
          StandardFunction.GREATER_EQUALS,
          StandardFunction.IN,
          StandardFunction.MATCHES);

  private static final CelRuntime RUNTIME =
      CelRuntimeFactory.plannerRuntimeBuilder()
          .setOptions(OPTIONS)
          .setStandardFunctions(
              CelStandardFunctions.newBuilder()
                  .filterFunctions((function, overload) ->
                      !REPLACED.contains(function) && !Arithmetic.REPLACED.contains(overload))
                  .build())
          .addFunctionBindings(
              operator("_==_", Comparisons::equal),
              operator("_!=_", (a, b) -> !Comparisons.equal(a, b)),
              operator("@in", Comparisons::in),
              operator("_<_", (a, b) -> Comparisons.less(a, b, false)),
              operator("_<=_", (a, b) -> Comparisons.less(a, b, true)),
              operator("_>_", (a, b) -> Comparisons.less(b, a, false)),
              operator("_>=_", (a, b) -> Comparisons.less(b, a, true)))
          .addFunctionBindings(Arithmetic.functions())
          .addLateBoundFunctions("matches")
          .build();

  private final Projection variables = new Projection();
  private final Map<String, Regex> patterns = new HashMap<>();
  private final Deque<String> locals = new ArrayDeque<>();
  private final CelSource source;
  private int size;

  private ExpressionCompiler(CelSource source) {
    this.source = source;
  }

  private static CelFunctionBinding operator(
      String name, CelFunctionOverload.Binary<Object, Object> function) {
    return CelFunctionBinding.from(name, Object.class, Object.class, function);
  }

  static Result<Expression> compile(String field, String name, String text) {
    String problem;
    try {
      CelAbstractSyntaxTree tree = PARSER.parse(text).getAst();
      var compiler = new ExpressionCompiler(tree.getSource());
      compiler.use(tree.getExpr());
      return Result.done(
          new Expression(
              RUNTIME.createProgram(tree), compiler.variables, compiler.patterns, compiler.size));
    } catch (CelValidationException e) {
      problem = describe(e.getErrors().getFirst());
    } catch (CelEvaluationException | IllegalArgumentException e) {
      problem = String.valueOf(e.getMessage());
    }
    return Result.refused(Refusal.invalid(field, Printable.of(name + " is invalid: " + problem)));
  }

  private static String describe(CelIssue issue) {
    String problem = issue.getMessage().replace("Syntax error: ", "");
    int column = issue.getSourceLocation().getColumn();
    return column < 0
        ? problem
        : "%s at character %d; write it like value.id == 273 && key != \"a\""
            .formatted(problem, column + 1);
  }

  /** Visits a node of whose result anything may be read. */
  private void use(CelExpr node) {
    Projection path = visit(node);
    if (path != null) {
      path.includeAll();
    }
  }

  /** Returns the part of the record that the node names, if it is a path such as value.a["b"]. */
  private @Nullable Projection visit(CelExpr node) {
    grow(1);
    switch (node.getKind()) {
      case IDENT -> {
        return variable(node.ident().name());
      }
      case SELECT -> {
        Projection field = field(node.select().operand(), node.select().field());
        return node.select().testOnly() ? null : field;
      }
      case CALL -> {
        return call(node.call());
      }
      case CONSTANT -> checkExact(node);
      case LIST -> node.list().elements().forEach(this::use);
      case MAP -> {
        for (CelExpr.CelMap.Entry entry : node.map().entries()) {
          use(entry.key());
          use(entry.value());
        }
      }
      case COMPREHENSION -> loop(node.comprehension());
      case STRUCT -> throw new IllegalArgumentException("it cannot create messages");
      default -> {}
    }
    return null;
  }

  /** The parser has rounded a number with a point or an exponent to a double. */
  private void checkExact(CelExpr node) {
    if (!is(node, CelConstant.Kind.DOUBLE_VALUE)) {
      return;
    }
    String text = source.getContent().toString();
    int position = Objects.requireNonNull(source.getPositionsMap().get(node.id()));
    Matcher literal = Numbers.SYNTAX.matcher(text);
    if (literal.find(text.offsetByCodePoints(0, position))
        && !Numbers.isExactly(
            new BigDecimal(literal.group()).abs(), Math.abs(node.constant().doubleValue()))) {
      throw new IllegalArgumentException(
          "%1$s would be rounded; write decimal(\"%1$s\")".formatted(literal.group()));
    }
  }

  private void grow(int amount) {
    size += amount;
    if (size > MAX_SIZE) {
      throw new IllegalArgumentException("it is too large");
    }
  }

  private @Nullable Projection variable(String name) {
    if (locals.contains(name) || TYPES.contains(name)) {
      return null;
    }
    if (!VARIABLES.contains(name)) {
      throw new IllegalArgumentException(
          "'%s' is unknown; write value.%s for a field or \"%s\" for text; the variables are %s"
              .formatted(name, name, name, String.join(", ", VARIABLES)));
    }
    return variables.include(name);
  }

  private @Nullable Projection field(CelExpr operand, String name) {
    Projection parent = visit(operand);
    return parent == null ? null : parent.include(name);
  }

  private @Nullable Projection call(CelExpr.CelCall call) {
    String function = call.function();
    List<CelExpr> args = new ArrayList<>(call.args());
    call.target().ifPresent(args::addFirst);
    checkFunction(function, args.size());
    if (function.equals("_[_]") && is(args.getLast(), CelConstant.Kind.STRING_VALUE)) {
      return field(args.getFirst(), args.getLast().constant().stringValue());
    }
    if (function.equals("matches")) {
      compilePattern(args.getLast());
    }
    boolean testsForNull =
        (function.equals("_==_") || function.equals("_!=_"))
            && args.stream().anyMatch(arg -> is(arg, CelConstant.Kind.NULL_VALUE));
    args.forEach(testsForNull ? this::visit : this::use);
    return null;
  }

  private static void checkFunction(String name, int arguments) {
    boolean isOperator = !Character.isLetter(name.charAt(0));
    boolean unary = UNARY.contains(name) || TIME_PARTS.contains(name);
    boolean binary = BINARY.contains(name) || TIME_PARTS.contains(name);
    if (!isOperator && !(unary && arguments == 1) && !(binary && arguments == 2)) {
      throw new IllegalArgumentException(
          ("there is no function '%s' with these arguments; try has(value.a), size(value.a),"
                  + " value.a.contains(\"b\") or value.a.exists(x, x > 1)")
              .formatted(name));
    }
  }

  private void compilePattern(CelExpr argument) {
    if (!is(argument, CelConstant.Kind.STRING_VALUE)) {
      throw new IllegalArgumentException("the pattern of 'matches' must be text in quotes");
    }
    String text = argument.constant().stringValue();
    switch (Regex.compile("the pattern of 'matches'", text, false, false)) {
      case Result.Done<Regex>(Regex regex) -> {
        grow(regex.pattern().programSize() + Expression.MATCHER_SIZE);
        patterns.put(text, regex);
      }
      case Result.Refused<Regex>(Refusal refusal) ->
          throw new IllegalArgumentException(refusal.message());
    }
  }

  private void loop(CelExpr.CelComprehension loop) {
    use(loop.iterRange());
    use(loop.accuInit());
    locals.push(loop.accuVar());
    locals.push(loop.iterVar());
    use(loop.loopCondition());
    use(loop.loopStep());
    locals.pop();
    use(loop.result());
    locals.pop();
  }

  private static boolean is(CelExpr node, CelConstant.Kind kind) {
    return node.getKind() == CelExpr.ExprKind.Kind.CONSTANT && node.constant().getKind() == kind;
  }
}
