package io.swarmd.controlapi.login;

import io.swarmd.api.Secret;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.OidcProvider;
import io.swarmd.api.v1.RenewedLogin;
import io.swarmd.api.v1.User;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.RenewedLogins;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.Outcome;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.Reconciler;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews each stored login at the provider, and removes it when it is over (docs/reference/teams/logins.md, 5.6). The docker CLI
 * cannot do that, and with one sender no refresh token is used twice. It does not wait for a request of the user: providers end
 * sessions that are idle for the length of a meeting. The key is the id of the login's secret.
 */
public final class LoginRenewals extends Reconciler<String> {

  private static final Logger log = LoggerFactory.getLogger(LoginRenewals.class);

  /** After an outage, all logins are due at once. */
  private static final int MAX_RUNNING = 16;
  private static final Duration BUSY_DELAY = Duration.ofSeconds(1);

  private record Response(Renewal renewal, Instant began) {}

  private final Renewal.Source provider;
  private final LoginState state = new LoginState();
  /** The logins whose next attempt is being stored, and those for which that is done. */
  private final Set<String> announcing = new HashSet<>();
  private final Set<String> announced = new HashSet<>();
  private final Set<String> running = new HashSet<>();
  /** Kept until they are stored, as each may have the only valid token. */
  private final Map<String, Response> responses = new HashMap<>();

  public LoginRenewals(Renewal.Source provider) {
    this.provider = provider;
  }

  @Override
  public String name() {
    return "login-renewals";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.SECRET, Table.RESOURCE);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return RenewedLogins.is(change.object()) || change.id().equals(Policy.ID);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (RenewedLogins.is(change.object())) {
      enqueue(change.id());
    } else if (change.id().equals(Policy.ID)) {
      after.all(Table.SECRET).stream().filter(RenewedLogins::is).map(Secret::getId).forEach(this::enqueue);
    }
  }

  @Override
  protected void reconcile(String id, StoreView view, Instant now) {
    boolean isAnnounced = announced.remove(id);
    Optional<Secret> stored = view.get(Table.SECRET, id);
    if (stored.isEmpty()) {
      responses.remove(id);
      return;
    }
    RenewedLogin login = RenewedLogins.of(stored.get());
    if (state.isOver(login, view, now)) {
      remove(id, view);
    } else if (responses.containsKey(id)) {
      store(stored.get(), login, view, now);
    } else if (isAnnounced) {
      start(id, login, view, now);
    } else if (!running.contains(id)) {
      announceWhenDue(stored.get(), login, now);
    }
  }

  /** The write proves that this manager still leads. Otherwise it would use up a token, and could not store the next. */
  private void announceWhenDue(Secret stored, RenewedLogin login, Instant now) {
    String id = stored.getId();
    Instant due = WireTime.instant(login.getNextAttempt());
    enqueueAt(id, WireTime.instant(login.getExpiresAt()));
    if (login.getRefreshToken().isEmpty()) {
      return;
    }
    if (now.isBefore(due)) {
      enqueueAt(id, due);
    } else if (announcing.size() + announced.size() + running.size() >= MAX_RUNNING) {
      enqueueAt(id, now.plus(BUSY_DELAY));
    } else {
      announcing.add(id);
      update(stored, RenewedLogins.attempting(login, now));
    }
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    announcing.clear();
    announced.clear();
    super.restart(view, now);
  }

  @Override
  protected void settled(String id, Outcome outcome, Instant now) {
    if (announcing.remove(id) && outcome instanceof Outcome.Committed) {
      announced.add(id);
      enqueue(id);
    }
  }

  private void start(String id, RenewedLogin login, StoreView view, Instant now) {
    OidcProvider settings = state.requireProvider(view).message().getOidc();
    running.add(id);
    // Each request has its own timeout, and a late response still has the next token.
    AsyncCall<Renewal> call = newCall(id, CallPolicy.NO_TIMEOUT);
    call.start(now, () -> provider.renew(settings, login), (result, _) -> {
      running.remove(id);
      Renewal renewal = result.fold(known -> known, bug -> new Renewal.Unknown(login.getRefreshToken(), bug.toString()));
      responses.put(id, new Response(renewal, now));
    });
  }

  private void store(Secret stored, RenewedLogin login, StoreView view, Instant now) {
    Response response = responses.get(stored.getId());
    Optional<RenewedLogin> next = after(login, response, state.requireProvider(view).message());
    if (next.isEmpty()) {
      remove(stored.getId(), view);
    } else if (!next.get().equals(login)) {
      update(stored, next.get());
    } else {
      responses.remove(stored.getId());
      announceWhenDue(stored, login, now);
    }
  }

  /** Empty if the login has ended. */
  private static Optional<RenewedLogin> after(RenewedLogin login, Response response, AccessPolicy policy) {
    return switch (response.renewal()) {
      case Renewal.Confirmed(String token, List<String> groups) -> {
        User user = LoginState.withFewGroups(login.getUser().toBuilder().clearGroups().addAllGroups(groups).build(), policy);
        yield Optional.of(RenewedLogins.confirmed(login, user.getGroupsList(), response.began()).toBuilder()
            .setRefreshToken(token).build());
      }
      case Renewal.Unknown(String token, String reason) -> Optional.of(failed(login, token, reason));
      // Such a client worked before logins were renewed, and counts as one without refresh tokens.
      case Renewal.Unsupported(String reason) ->
          Optional.of(failed(login, login.getWasRenewed() ? login.getRefreshToken() : "", reason));
      case Renewal.Ended(String reason) -> {
        log.info("a login of {} has ended: {}", login.getUser().getName(), reason);
        yield Optional.empty();
      }
    };
  }

  private static RenewedLogin failed(RenewedLogin login, String refreshToken, String reason) {
    if (!reason.equals(login.getError())) {
      log.warn("a login of {} was not renewed: {}", login.getUser().getName(), reason);
    }
    return login.toBuilder().setRefreshToken(refreshToken).setError(reason).build();
  }

  private void update(Secret stored, RenewedLogin login) {
    write(stored.getId(),
        Unit.of(stored.getId(), new Unit.Update<>(Table.SECRET, RenewedLogins.secret(login, Optional.of(stored)))));
  }

  private void remove(String id, StoreView view) {
    write(id, new Unit(id, Records.deleting(view, Table.SECRET, id)));
  }
}
