package io.minikafka.registry.format;

/**
 * One reason why a reader cannot read what a writer wrote.
 *
 * @param path names the field, such as {@code Order.items[].price}; empty for the whole schema
 * @param reason calls the two schemas "the reader" and "the writer"
 */
public record Incompatibility(String path, String reason) {
  public Incompatibility {
    path = InvalidSchemaException.printable(path);
    reason = InvalidSchemaException.printable(reason);
  }

  /** One line, with other names for the two schemas, such as "the new schema" and "version 3". */
  public String describe(String reader, String writer) {
    return (path.isEmpty() ? "" : path + ": ")
        + reason.replace("the reader", reader).replace("the writer", writer);
  }
}
