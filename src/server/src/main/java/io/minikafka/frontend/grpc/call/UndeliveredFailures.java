package io.minikafka.frontend.grpc.call;

import io.grpc.StatusRuntimeException;
import io.quarkus.runtime.StartupEvent;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.NullMarked;

/**
 * Logs the failures of calls that have no subscriber left. Quarkus would log each as an error, but
 * a client can cancel while another thread ends its call with a status. No check before sending the
 * status can rule that out.
 */
@NullMarked
@ApplicationScoped
public class UndeliveredFailures {
  private static final System.Logger LOG = System.getLogger(UndeliveredFailures.class.getName());

  void install(@Observes StartupEvent started) {
    Infrastructure.setDroppedExceptionHandler(failure -> {
      boolean expected =
          failure instanceof StatusRuntimeException || failure instanceof CancellationException;
      LOG.log(
          expected ? System.Logger.Level.DEBUG : System.Logger.Level.ERROR,
          "a call failed after it had ended or was cancelled",
          failure);
    });
  }
}
