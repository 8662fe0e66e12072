package io.minikafka.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.WireFormat;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.ByteBuffer;

/** Decodes Protobuf to its canonical JSON, with the schema's field names and default values. */
final class ProtobufFormat implements PayloadFormat {
  /** The heap that one parsed field can take, for example an empty nested message. */
  private static final int FIELD_BYTES = 160;

  /** The same for one byte of packed numbers. */
  private static final int PACKED_BYTES = 24;

  /** The parsed message may be this many times as large as the limit of its JSON. */
  private static final int HEAP_FACTOR = 4;

  private static final int MAX_DEPTH = 100;

  private final ProtobufSchema schema;
  private final JsonFormat.Printer printer;

  ProtobufFormat(ProtobufSchema schema) {
    this.schema = schema;
    printer =
        JsonFormat.printer()
            .usingTypeRegistry(schema.types())
            .preservingProtoFieldNames()
            .alwaysPrintFieldsWithNoPresence()
            .omittingInsignificantWhitespace();
  }

  @Override
  public String decode(ByteBuffer id, ByteBuffer payload, JsonOutput out) throws IOException {
    Descriptor type = schema.readType(id);
    byte[] bytes = PayloadFormat.remainingBytes(payload);
    if (heapBytes(type, CodedInputStream.newInstance(bytes), 0)
        > (long) HEAP_FACTOR * out.maxBytes()) {
      throw out.tooLarge();
    }
    var unknown = new UnknownAny(schema);
    // The printer escapes characters such as < and =, which a search would then not find.
    JsonOutput escaped = new JsonOutput(out.maxBytes());
    try (Writer writer = new OutputStreamWriter(escaped, UTF_8)) {
      printer.appendTo(unknown.beforePrinting(DynamicMessage.parseFrom(type, bytes)), writer);
    }
    byte[] json = escaped.toByteArray();
    out.copy(
        unknown.isPossible()
            ? UnknownAny.afterPrinting(new String(json, UTF_8)).getBytes(UTF_8)
            : json);
    return "Protobuf " + type.getFullName();
  }

  /** Estimates the size of the parsed message, which can be 80 times that of its bytes. */
  private static long heapBytes(Descriptor type, CodedInputStream in, int depth)
      throws IOException {
    if (depth > MAX_DEPTH) {
      throw new IOException("it is nested too deeply");
    }
    long total = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      int wireType = WireFormat.getTagWireType(tag);
      total += FIELD_BYTES;
      if (field != null
          && field.getType() == FieldDescriptor.Type.MESSAGE
          && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        int outer = in.pushLimit(in.readRawVarint32());
        total += heapBytes(field.getMessageType(), in, depth + 1);
        in.popLimit(outer);
      } else {
        int start = in.getTotalBytesRead();
        in.skipField(tag);
        // Groups and the content of an Any are parsed too; assume the worst for them.
        boolean nested =
            wireType == WireFormat.WIRETYPE_START_GROUP
                || type.getFullName().equals("google.protobuf.Any");
        int factor =
            nested ? FIELD_BYTES / 2 : field != null && field.isPackable() ? PACKED_BYTES : 2;
        total += (long) factor * (in.getTotalBytesRead() - start);
      }
    }
    return total;
  }
}
