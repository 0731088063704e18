package io.swarmd.dockerapi.cluster;

import io.grpc.Status;
import io.swarmd.api.v1.CheckLoginRequest;
import io.swarmd.api.v1.CheckLoginResponse;
import io.swarmd.api.v1.LoginGrpc;
import io.swarmd.api.v1.User;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Ends a stream or a session with its login (docs/reference/teams/logins.md, 5.6). They are authenticated only once, so this asks
 * the leader again for as long as they last.
 */
public final class LoginWatch {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  /** Most requests are over by then. */
  private static final Duration FIRST_CHECK = Duration.ofSeconds(2);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
  /** The end of the login is unknown until the first check succeeds, which an election may delay. */
  private static final Duration UNCHECKED_LIMIT = Duration.ofSeconds(30);

  interface Pause {
    void sleep(Duration span) throws InterruptedException;
  }

  private final User user;
  private final Supplier<CheckLoginResponse> leader;
  private final LongSupplier nanos;
  private final Pause pause;

  LoginWatch(User user, Supplier<CheckLoginResponse> leader, LongSupplier nanos, Pause pause) {
    this.user = user;
    this.leader = leader;
    this.nanos = nanos;
    this.pause = pause;
  }

  /**
   * Starts to watch, unless the user has no renewed login.
   *
   * @param managers clients whose calls carry no user
   * @param isWanted whether there is still something to end
   * @return stops the watch
   */
  public static Runnable start(Managers managers, User user, BooleanSupplier isWanted, Runnable onEnd) {
    if (user.getLoginId().isEmpty()) {
      return () -> { };
    }
    CheckLoginRequest request = CheckLoginRequest.newBuilder().setUser(user).build();
    LoginWatch watch = new LoginWatch(user,
        () -> LoginGrpc.newBlockingStub(managers.channel().get()).withDeadlineAfter(TIMEOUT).checkLogin(request),
        System::nanoTime, Thread::sleep);
    Thread thread = Thread.ofVirtual().name("login-watch").start(() -> {
      if (watch.awaitEnd(isWanted)) {
        onEnd.run();
      }
    });
    return thread::interrupt;
  }

  /** Returns true once the login has ended or has lost a group, and false if the watch was stopped before. */
  boolean awaitEnd(BooleanSupplier isWanted) {
    long validUntil = nanos.getAsLong() + UNCHECKED_LIMIT.toNanos();
    Duration delay = FIRST_CHECK;
    while (sleep(Math.min(delay.toNanos(), validUntil - nanos.getAsLong())) && isWanted.getAsBoolean()) {
      long asked = nanos.getAsLong();
      if (asked - validUntil >= 0) {
        return true;
      }
      try {
        CheckLoginResponse login = leader.get();
        if (!login.getGroupsList().containsAll(user.getGroupsList())) {
          return true;
        }
        validUntil = asked + WireTime.duration(login.getValidFor()).toNanos();
        delay = WireTime.duration(login.getCheckAfter());
      } catch (RuntimeException unchecked) {
        // Whatever has failed, the watch must continue: nothing else ends the stream.
        if (Status.fromThrowable(unchecked).getCode() == Status.Code.UNAUTHENTICATED) {
          return true;
        }
        delay = RETRY_DELAY;
      }
    }
    return false;
  }

  private boolean sleep(long span) {
    try {
      pause.sleep(Duration.ofNanos(Math.max(0, span)));
      return true;
    } catch (InterruptedException stopped) {
      return false;
    }
  }
}
