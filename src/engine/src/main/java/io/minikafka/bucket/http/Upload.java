package io.minikafka.bucket.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.bucket.Bucket.Source;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

/** The body of a PUT, read a block at a time. */
public record Upload(Source source, long position, int length) {
  private static final int BLOCK_BYTES = 64 << 10;

  /** This upload as a part of a larger body. */
  public Upload between(String before, String after) {
    byte[] head = before.getBytes(UTF_8);
    byte[] tail = after.getBytes(UTF_8);
    int end = head.length + length;
    Source joined =
        (target, from) -> {
          int at = (int) from;
          if (at < head.length) {
            at += Source.of(head).read(target, at);
          }
          if (at < end && target.hasRemaining()) {
            int count = Math.min(target.remaining(), end - at);
            read(target.slice(target.position(), count), at - head.length);
            target.position(target.position() + count);
            at += count;
          }
          if (at >= end) {
            at += Source.of(tail).read(target, at - end);
          }
          return at - (int) from;
        };
    return new Upload(joined, 0, end + tail.length);
  }

  ByteBuffer newBlock() {
    return ByteBuffer.allocate(Math.min(BLOCK_BYTES, length));
  }

  /** Replaces the block's content with the bytes from {@code offset}. */
  ByteBuffer fill(ByteBuffer block, int offset) throws IOException {
    return read(block.clear().limit(Math.min(BLOCK_BYTES, length - offset)), offset);
  }

  /** The value of the Content-MD5 header. */
  String md5() throws IOException {
    MessageDigest digest;
    try {
      digest = MessageDigest.getInstance("MD5");
    } catch (NoSuchAlgorithmException e) {
      throw new IOException("this Java has no MD5, which uploads to a bucket need", e);
    }
    ByteBuffer block = newBlock();
    for (int offset = 0; offset < length; offset += block.limit()) {
      digest.update(fill(block, offset));
    }
    return Base64.getEncoder().encodeToString(digest.digest());
  }

  private ByteBuffer read(ByteBuffer block, int offset) throws IOException {
    int wanted = block.remaining();
    if (source.read(block, position + offset) < wanted) {
      throw new EOFException("the file to upload ends before position " + (position + length));
    }
    return block.flip();
  }
}
