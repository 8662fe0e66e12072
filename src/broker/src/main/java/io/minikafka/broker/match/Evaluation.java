package io.minikafka.broker.match;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Throwables;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelFunctionResolver;
import dev.cel.runtime.CelRuntime;
import io.minikafka.broker.match.NoResultException.Reason;
import io.minikafka.broker.match.RecordSource.Payload;
import io.minikafka.record.Utf8;
import io.minikafka.text.DisplayFormat;
import io.minikafka.text.JsonEscapes;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Evaluates an expression for one record, within the limits of time and memory. Used once. */
final class Evaluation {
  private static final int NODES_PER_TIME_CHECK = 16;
  private static final Pattern ERROR_PREFIX = Pattern.compile("^evaluation error( at \\S+)?: ");

  private final RecordSource record;
  private final Projection wanted;
  private final TimeLimit time;
  private final MemoryLimit memory = new MemoryLimit();

  /** The variables that have been read, or the exception that says why one has no value. */
  private final Map<String, Object> variables = new HashMap<>();

  private int nodes;

  /** Ends the evaluation. It is kept because CEL's logical operators can discard an error. */
  private @Nullable RuntimeException abort;

  Evaluation(RecordSource record, Projection wanted, TimeLimit time) {
    this.record = record;
    this.wanted = wanted;
    this.time = time;
  }

  /** Rethrows what the record throws. */
  Object run(CelRuntime.Program program, CelFunctionResolver functions) {
    try {
      return program.trace(this::find, functions, this::afterNode);
    } catch (CelEvaluationException e) {
      throw abort != null ? abort : translate(e);
    }
  }

  private static NoResultException translate(CelEvaluationException error) {
    if (Throwables.getRootCause(error) instanceof NoResultException own) {
      return own;
    }
    String message = ERROR_PREFIX.matcher(String.valueOf(error.getMessage())).replaceFirst("");
    return switch (error.getErrorCode()) {
      case ATTRIBUTE_NOT_FOUND ->
          new NoResultException(
              Reason.MISSING_FIELD, "there is no field '" + quotedName(message) + "'");
      case INDEX_OUT_OF_BOUNDS -> new NoResultException(Reason.MISSING_FIELD, message);
      case OVERLOAD_NOT_FOUND ->
          new NoResultException(
              Reason.FAILED,
              "'%s' does not accept these types; convert them with decimal(), int() or string()"
                  .formatted(quotedName(message).replace("_", "")));
      case ITERATION_BUDGET_EXCEEDED -> new NoResultException(Reason.TOO_COSTLY, message);
      default -> new NoResultException(Reason.FAILED, message);
    };
  }

  /** CEL's messages have the name of a field or function in quotes, or consist of the name. */
  private static String quotedName(String message) {
    int start = message.indexOf('\'') + 1;
    int end = message.lastIndexOf('\'');
    return start <= end ? message.substring(start, end) : message;
  }

  private void afterNode(CelExpr node, Object result) {
    if (abort != null) {
      throw abort;
    }
    try {
      if (++nodes % NODES_PER_TIME_CHECK == 0) {
        time.check();
      }
      if (allocates(node)) {
        memory.addDeep(result);
      }
    } catch (NoResultException e) {
      abort = e;
      throw e;
    }
  }

  private static boolean allocates(CelExpr node) {
    return switch (node.getKind()) {
      case LIST, MAP -> true;
      case CALL ->
          switch (node.call().function()) {
            case "string", "bytes" -> true;
            // A macro appends to its result in place, and the new element has been counted.
            case "_+_" -> !node.call().args().getFirst().identOrDefault().name().startsWith("@");
            default -> false;
          };
      default -> false;
    };
  }

  private Optional<Object> find(String name) {
    Projection projection = wanted.field(name);
    if (projection == null) {
      return Optional.empty();
    }
    Object value = variables.computeIfAbsent(name, _ -> readOrError(name, projection));
    if (value instanceof RuntimeException e) {
      throw e;
    }
    return Optional.of(value);
  }

  private Object readOrError(String name, Projection projection) {
    try {
      return switch (name) {
        case "key" -> payload(name, record.key(), projection);
        case "value" -> payload(name, record.value(), projection);
        case "headers" -> headers(projection);
        case "partition" -> (long) record.partition();
        case "offset" -> record.offset();
        default -> Instant.ofEpochMilli(record.timestampMs());
      };
    } catch (NoResultException e) {
      return e;
    } catch (RuntimeException e) {
      abort = e;
      return e;
    }
  }

  private Object payload(String name, @Nullable Payload payload, Projection projection) {
    if (payload == null) {
      return NullValue.NULL_VALUE;
    }
    ByteBuffer bytes = payload.bytes();
    DisplayFormat format = payload.format();
    boolean mayBeJson =
        format == DisplayFormat.JSON
            || (format == DisplayFormat.AUTO
                && JsonEscapes.beginsLikeJson(bytes, 0, bytes.limit()));
    Object json = mayBeJson ? JsonReader.read(bytes, projection, memory) : null;
    if (json != null) {
      return json;
    }
    if (format == DisplayFormat.JSON || (projection.namesFields() && !projection.isWhole())) {
      throw new NoResultException(
          Reason.WRONG_FORMAT,
          "the %s is not %s".formatted(name, format.unescapesJson() ? "JSON" : "read as JSON"));
    }
    return projection.isWhole() ? textOrBytes(bytes, format == DisplayFormat.HEX) : "";
  }

  /** Of headers with the same name, the last one counts, as in Kafka's {@code lastHeader}. */
  private Map<String, Object> headers(Projection projection) {
    Map<String, Object> headers = new LinkedHashMap<>();
    record.forEachHeader((name, value) -> {
      if (name.limit() > MemoryLimit.MAX_BYTES / Character.BYTES) {
        throw MemoryLimit.exceeded();
      }
      String text = UTF_8.decode(name).toString();
      if (projection.field(text) != null) {
        memory.add(text.length());
        headers.put(text, value == null ? NullValue.NULL_VALUE : textOrBytes(value, false));
      }
    });
    return headers;
  }

  private Object textOrBytes(ByteBuffer bytes, boolean binary) {
    memory.add(bytes.limit());
    byte[] copy = new byte[bytes.limit()];
    bytes.get(0, copy);
    return !binary && Utf8.isWellFormed(bytes, 0, copy.length)
        ? new String(copy, UTF_8)
        : CelByteString.of(copy);
  }
}
