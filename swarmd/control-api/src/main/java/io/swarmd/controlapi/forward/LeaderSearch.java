package io.swarmd.controlapi.forward;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.HealthCheckRequest;
import io.swarmd.api.HealthCheckResponse;
import io.swarmd.api.HealthGrpc;
import io.swarmd.controlapi.call.LeaderAbsence;
import io.swarmd.controlapi.health.HealthService;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.store.Store;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Finds the leader for calls that only it can answer. Without a leader a search waits as long as {@link LeaderAbsence} allows.
 * Thread-safe; results come on a loop of its own.
 */
final class LeaderSearch {

  record PendingSearch(BooleanSupplier gone, Consumer<Target> found, Consumer<Status> onFailure) {}

  /** Limit of waiting calls; more are refused. */
  static final int MAX_WAITING = 10_000;
  /** Timeout of a search, even if an election always seems to have just ended. */
  static final Duration LONGEST = Duration.ofSeconds(20);

  private static final Duration AGAIN = Duration.ofMillis(500);

  private final Environment environment;
  private final Store store;
  private final ManagerGroup managers;
  private final LeaderChannels channels;
  private final LeaderAbsence absence;
  private final Port port;
  private final EventLoop loop;
  private final AtomicInteger waiting = new AtomicInteger();
  /** Searches that wait for a change or a timer; only used on the loop. */
  private final Set<Runnable> waitingChecks = new LinkedHashSet<>();
  /** Counts changes of the leader; only used on the loop. */
  private long changes;

  LeaderSearch(
      Port port, Environment environment, Store store, ManagerGroup managers, LeaderChannels channels) {
    this.port = port;
    this.environment = environment;
    this.store = store;
    this.managers = managers;
    this.channels = channels;
    this.absence = new LeaderAbsence(environment, managers);
    this.loop = environment.newLoop("leader-search");
    managers.onChange(() -> loop.execute(this::repeatAll));
    store.onLeadership(loop, term -> repeatAll());
  }

  /** Returns the leader, if it is known. A manager that won the election but is not ready yet does not count. */
  Optional<Target> now() {
    if (store.leading().isPresent()) {
      return Optional.of(new Target.Here());
    }
    return managers.leader().filter(leader -> leader.raftId() != managers.ownRaftId()).map(Target.There::new);
  }

  /** Waits for a leader. */
  void find(PendingSearch seeker) {
    start(seeker, Optional.empty());
  }

  /** Waits for another leader than the unreachable one, or for that one to answer again. */
  void findAfter(Member unreachable, PendingSearch seeker) {
    start(seeker, Optional.of(unreachable));
  }

  private void start(PendingSearch seeker, Optional<Member> unreachable) {
    if (waiting.incrementAndGet() > MAX_WAITING) {
      waiting.decrementAndGet();
      seeker.onFailure.accept(Status.RESOURCE_EXHAUSTED.withDescription("too many requests are waiting for a leader"));
      return;
    }
    long since = environment.monotonicNanos();
    loop.execute(() -> look(seeker, unreachable, since));
  }

  private void look(PendingSearch seeker, Optional<Member> unreachable, long since) {
    Optional<Target> target = now();
    if (seeker.gone.getAsBoolean()) {
      waiting.decrementAndGet();
    } else if (target.isPresent() && !isSame(target.get(), unreachable)) {
      end(() -> seeker.found.accept(target.get()));
    } else if (absence.isLong() || environment.monotonicNanos() - since > LONGEST.toNanos()) {
      end(() -> seeker.onFailure.accept(port.refusal(absence).getStatus()));
    } else if (target.isPresent()) {
      long known = changes;
      probe(unreachable.orElseThrow(), serves -> {
        if (serves) {
          end(() -> seeker.found.accept(target.get()));
        } else if (known != changes) {
          look(seeker, unreachable, since);
        } else {
          later(AGAIN, () -> look(seeker, unreachable, since));
        }
      });
    } else {
      later(LeaderAbsence.TICK, () -> look(seeker, unreachable, since));
    }
  }

  /** Runs something after a delay. */
  void after(Duration pause, Runnable work) {
    loop.schedule(pause, work);
  }

  /** Repeats a check when the leader changes, and after a delay at the latest. */
  private void later(Duration pause, Runnable look) {
    waitingChecks.add(look);
    loop.schedule(pause, () -> {
      if (waitingChecks.remove(look)) {
        look.run();
      }
    });
  }

  private void repeatAll() {
    changes++;
    List<Runnable> looks = List.copyOf(waitingChecks);
    waitingChecks.clear();
    looks.forEach(Runnable::run);
  }

  private void end(Runnable report) {
    waiting.decrementAndGet();
    report.run();
  }

  private static boolean isSame(Target target, Optional<Member> member) {
    return target instanceof Target.There there
        && member.filter(other -> other.raftId() == there.leader().raftId()).isPresent();
  }

  /** Asks a manager whether its Raft service works; the result comes on the loop, and no response counts as no. */
  private void probe(Member member, Consumer<Boolean> answer) {
    HealthGrpc.newStub(channels.to(member)).withDeadlineAfter(1, TimeUnit.SECONDS).check(
        HealthCheckRequest.newBuilder().setService(HealthService.RAFT).build(), new StreamObserver<>() {
          @Override
          public void onNext(HealthCheckResponse response) {
            boolean serves = response.getStatus() == HealthCheckResponse.ServingStatus.SERVING;
            loop.execute(() -> answer.accept(serves));
          }

          @Override
          public void onError(Throwable failure) {
            loop.execute(() -> answer.accept(false));
          }

          @Override
          public void onCompleted() {}
        });
  }
}
