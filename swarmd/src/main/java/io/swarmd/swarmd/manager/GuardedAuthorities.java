package io.swarmd.swarmd.manager;

import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.external.ExternalAuthorities;
import io.swarmd.identity.external.ExternalAuthorityException;
import io.swarmd.identity.external.SigningOrder;
import io.swarmd.model.backup.DrillRules;
import io.swarmd.store.StoreView;
import io.swarmd.store.backup.Drill;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Keeps a restore drill from calling the external CAs of its original. */
record GuardedAuthorities(ExternalAuthorities authorities, Supplier<StoreView> state) implements ExternalAuthorities {

  @Override
  public CompletableFuture<Void> reach(List<String> urls, RootCertificates root) {
    return unlessDrill(() -> authorities.reach(urls, root));
  }

  @Override
  public CompletableFuture<byte[]> sign(List<String> urls, SigningOrder order, RootCertificates trusted) {
    return unlessDrill(() -> authorities.sign(urls, order, trusted));
  }

  private <T> CompletableFuture<T> unlessDrill(Supplier<CompletableFuture<T>> call) {
    return Drill.isDrill(state.get())
        ? CompletableFuture.failedFuture(ExternalAuthorityException.lasting(DrillRules.refusal("call an external CA")))
            : call.get();
  }
}
