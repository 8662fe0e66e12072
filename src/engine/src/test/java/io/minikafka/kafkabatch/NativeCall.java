package io.minikafka.kafkabatch;

import io.minikafka.protocol.Call;
import io.minikafka.protocol.Frames;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;

/** One native request on a connection of its own. */
public final class NativeCall {
  private NativeCall() {}

  public static <Q, R> R send(int port, Call<Q, R> call, Q request) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      Channels.newChannel(socket.getOutputStream()).write(Frames.request(call, 1, request));
      DataInputStream in = new DataInputStream(socket.getInputStream());
      ByteBuffer frame = ByteBuffer.wrap(in.readNBytes(Integer.reverseBytes(in.readInt())));
      return call.response().readAll(frame.order(ByteOrder.LITTLE_ENDIAN).position(6));
    }
  }
}
