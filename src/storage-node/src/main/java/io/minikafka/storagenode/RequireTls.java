package io.minikafka.storagenode;

import org.apache.bookkeeper.auth.AuthCallbacks.GenericCallback;
import org.apache.bookkeeper.auth.AuthToken;
import org.apache.bookkeeper.auth.BookieAuthProvider;
import org.apache.bookkeeper.client.api.BKException.Code;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.proto.BookieConnectionPeer;

/**
 * Admits a connection only after a TLS handshake with a client certificate. A bookie's TLS is
 * StartTLS, so without this it also serves clients that never ask for it.
 */
public final class RequireTls implements BookieAuthProvider.Factory {
  @Override
  public void init(ServerConfiguration conf) {}

  @Override
  public String getPluginName() {
    return "minikafka-tls";
  }

  @Override
  public BookieAuthProvider newProvider(BookieConnectionPeer peer, GenericCallback<Void> done) {
    return new BookieAuthProvider() {
      // Also called after a failed handshake.
      @Override
      public void onProtocolUpgrade() {
        boolean verified = peer.isSecure() && !peer.getProtocolPrincipals().isEmpty();
        done.operationComplete(verified ? Code.OK : Code.UnauthorizedAccessException, null);
      }

      @Override
      public void process(AuthToken token, GenericCallback<AuthToken> response) {
        peer.disconnect();
      }
    };
  }
}
