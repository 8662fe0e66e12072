package io.minikafka.cli.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class LargeFramesTest {
  private static final int PREFACE_BYTES = 24;
  private static final byte[] EMPTY_SETTINGS = {0, 0, 0, Http2FrameTypes.SETTINGS, 0, 0, 0, 0, 0};

  @Test
  void announcesTheFrameSizeOnceTheServerHasSpoken() throws IOException {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var builder = NettyChannelBuilder.forAddress(server.getLocalSocketAddress()).usePlaintext();
      LargeFrames.enable(builder);
      ManagedChannel channel = builder.build();
      channel.getState(/* requestConnection= */ true);
      try (Socket socket = server.accept()) {
        socket.setSoTimeout(30_000);
        var in = new DataInputStream(socket.getInputStream());
        in.skipNBytes(PREFACE_BYTES);
        socket.getOutputStream().write(EMPTY_SETTINGS);
        assertEquals(LargeFrames.MAX_FRAME_BYTES, readMaxFrameSize(in));
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static int readMaxFrameSize(DataInputStream in) throws IOException {
    while (true) {
      int lengthAndType = in.readInt();
      in.skipNBytes(Http2CodecUtil.FRAME_HEADER_LENGTH - Integer.BYTES);
      ByteBuffer payload = ByteBuffer.wrap(in.readNBytes(lengthAndType >>> 8));
      while ((byte) lengthAndType == Http2FrameTypes.SETTINGS && payload.hasRemaining()) {
        char setting = payload.getChar();
        int value = payload.getInt();
        if (setting == Http2CodecUtil.SETTINGS_MAX_FRAME_SIZE) {
          return value;
        }
      }
    }
  }
}
