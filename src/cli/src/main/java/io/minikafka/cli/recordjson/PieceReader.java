package io.minikafka.cli.recordjson;

import io.minikafka.admin.v1.RecordPiece;
import io.minikafka.admin.v1.RecordServiceReadResponse;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;

/** Joins the pieces from RecordService.Read into fields, holding one response at a time. */
final class PieceReader extends InputStream implements FieldSource {
  private final Iterator<RecordServiceReadResponse> responses;
  private Iterator<RecordPiece> pieces = Collections.emptyIterator();
  private ByteBuffer data = ByteBuffer.allocate(0);
  private int fieldsLeft;

  /** The bytes of the current field that are in later pieces. */
  private long bytesLeft;

  PieceReader(Iterator<RecordServiceReadResponse> responses, int fieldCount) {
    this.responses = responses;
    this.fieldsLeft = fieldCount;
  }

  @Override
  public Optional<Content> next() throws IOException {
    while (bytesLeft > 0) {
      advance();
    }
    fieldsLeft--;
    RecordPiece first = advance();
    return first.hasSizeBytes()
        ? Optional.of(new Content.Streamed(first.getUtf8(), (int) first.getSizeBytes(), this))
        : Optional.empty();
  }

  private RecordPiece advance() throws IOException {
    while (!pieces.hasNext()) {
      if (!responses.hasNext()) {
        throw new EOFException("the record is incomplete");
      }
      pieces = responses.next().getPiecesList().iterator();
    }
    RecordPiece piece = pieces.next();
    data = piece.getData().asReadOnlyByteBuffer();
    bytesLeft = piece.getSizeBytes() - piece.getPosition() - data.remaining();
    // Reading the status ends the call.
    if (fieldsLeft == 0 && bytesLeft == 0 && responses.hasNext()) {
      throw new IOException("the record has changed while it was read");
    }
    return piece;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int at, int length) throws IOException {
    while (!data.hasRemaining() && bytesLeft > 0) {
      advance();
    }
    int count = Math.min(length, data.remaining());
    data.get(into, at, count);
    return count == 0 && length > 0 ? -1 : count;
  }
}
