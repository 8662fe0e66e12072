package io.minikafka.net.socket;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.util.function.BooleanSupplier;

/**
 * Discards a channel's writes while a condition holds. A peer that has closed its socket responds
 * to any data with a reset, and Netty then closes the channel, even if input is left.
 */
public final class MutedOutput extends ChannelOutboundHandlerAdapter {
  private final BooleanSupplier isMuted;

  public MutedOutput(BooleanSupplier isMuted) {
    this.isMuted = isMuted;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (isMuted.getAsBoolean()) {
      ReferenceCountUtil.release(message);
      promise.trySuccess();
    } else {
      var _ = context.write(message, promise);
    }
  }
}
