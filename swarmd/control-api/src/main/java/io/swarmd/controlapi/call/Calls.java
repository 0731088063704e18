package io.swarmd.controlapi.call;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.User;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.FailureCause;
import io.swarmd.model.access.Rights;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.proto.CallingUser;
import io.swarmd.proto.ReasonTrailer;
import io.swarmd.store.Store;
import io.swarmd.store.StoreException;
import io.swarmd.store.StoreView;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.access.TeamBytes;
import io.swarmd.store.group.ManagerGroup;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs the calls of the Control service. A read sees everything that was committed before it (control sheet, 1.9); a write is
 * one transaction. Every call ends, see {@link Waiting}. Responses are computed and sent by the workers, never on the store's
 * loop. Rules see and write only what the calling user may (teams sheet, section 2). Thread-safe.
 */
public final class Calls {

  /** Attempts of a read barrier while there is a leader. */
  private static final int BARRIER_TRIES = 3;
  /** The refusals that depend on the state, and after which nothing was written. */
  private static final Set<StoreException.Reason> OF_STATE = Set.of(StoreException.Reason.EXISTS, StoreException.Reason.NOT_FOUND,
      StoreException.Reason.NAME_CONFLICT, StoreException.Reason.OUT_OF_SEQUENCE);
  private static final Set<Status.Code> CODES_OF_STATE = Set.of(Status.Code.NOT_FOUND, Status.Code.ALREADY_EXISTS,
      Status.Code.INVALID_ARGUMENT, Status.Code.FAILED_PRECONDITION, Status.Code.PERMISSION_DENIED);

  private final Store store;
  private final Executor workers;
  private final EventLoop loop;
  private final LeaderAbsence absence;
  private final Waiting waiting;
  private final StoredPolicy policy = new StoredPolicy();
  /** Used on the store's loop. */
  private final TeamBytes sizes = new TeamBytes();

  public Calls(Environment environment, Store store, ManagerGroup managers, Executor workers) {
    this.store = store;
    this.workers = workers;
    this.loop = environment.newLoop("control-calls");
    this.absence = new LeaderAbsence(environment, managers);
    this.waiting = new Waiting(environment, loop, absence);
  }

  /**
   * Responds from a snapshot.
   *
   * @param prepare checks the request, throws errors, and returns the rule that computes the response
   */
  public <R> void read(StreamObserver<R> observer, Supplier<Function<StoreView, R>> prepare) {
    answer(observer, () -> {
      Optional<User> user = CallingUser.current();
      Function<StoreView, R> rule = prepare.get();
      CompletableFuture<Void> visible = new CompletableFuture<>();
      waiting.add(visible, ReasonCode.OTHER);
      awaitBarrier(visible, BARRIER_TRIES);
      return visible.thenApplyAsync(reached -> rule.apply(policy.visibleTo(user, store.view())), workers);
    });
  }

  /**
   * Responds after the transaction is committed.
   *
   * @param prepare checks the request, throws errors, and returns what to run in the transaction
   */
  public <R> void write(StreamObserver<R> observer, Supplier<Function<Transaction, R>> prepare) {
    writeWithSnapshot(observer, () -> {
      Function<Transaction, R> closure = prepare.get();
      return snapshot -> closure;
    });
  }

  /** Like {@link #write}, for rules that need a full snapshot first. */
  public <R> void writeWithSnapshot(
      StreamObserver<R> observer, Supplier<Function<StoreView, Function<Transaction, R>>> prepare) {
    answer(observer, () -> committed(immediate(prepare.get())));
  }

  /** Like {@link #writeAsync}. {@code finish} adds to the response, on the thread that commits: it must be quick. */
  public <R> void writeThen(StreamObserver<R> observer,
      Supplier<Function<StoreView, CompletableFuture<Function<Transaction, R>>>> prepare,
      Function<R, CompletableFuture<R>> finish) {
    answer(observer, () -> committed(prepare.get()).thenCompose(finish));
  }

  /**
   * For a call that needs several transactions. Returns a function that commits one with the rights and the author of the current
   * call, from any thread, and also after the client has disconnected.
   */
  public Function<Consumer<Transaction>, CompletableFuture<?>> committer() {
    Optional<User> user = CallingUser.current();
    Context call = Context.current();
    return writes -> written(Author.withAuthor(call, checked(tx -> {
      writes.accept(tx);
      return true;
    }, user)));
  }

  /** The transaction without the caller's limits, for rules that concern all teams. Their errors must not name what is hidden. */
  public static Transaction unfiltered(Transaction tx) {
    return tx instanceof CheckedTransaction checked ? checked.unfiltered() : tx;
  }

  private static <T> Function<StoreView, CompletableFuture<T>> immediate(Function<StoreView, T> rule) {
    return rule.andThen(CompletableFuture::completedFuture);
  }

  /** Like {@link #writeWithSnapshot}, for rules that must ask other services first. They have to set their own timeouts. */
  public <R> void writeAsync(
      StreamObserver<R> observer, Supplier<Function<StoreView, CompletableFuture<Function<Transaction, R>>>> prepare) {
    answer(observer, () -> committed(prepare.get()));
  }

  private <R> CompletableFuture<R> committed(Function<StoreView, CompletableFuture<Function<Transaction, R>>> rule) {
    Optional<Long> term = store.leading();
    if (term.isPresent()) {
      return decided(rule).exceptionallyCompose(failure -> confirmed(failure, term));
    }
    // A newly elected leader that is not ready yet also gets calls, and may not know all objects.
    return written(transaction -> {
      throw new StoreException(StoreException.Reason.NOT_LEADER);
    });
  }

  private <R> CompletableFuture<R> decided(Function<StoreView, CompletableFuture<Function<Transaction, R>>> rule) {
    Optional<User> user = CallingUser.current();
    Context call = Context.current();
    try {
      return rule.apply(policy.visibleTo(user, store.view()))
          .thenCompose(closure -> written(Author.withAuthor(call, checked(closure, user))));
    } catch (RuntimeException refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  /**
   * A refusal is a read: a leader that was replaced and does not know it yet would miss objects that exist. So it is sent only
   * once this manager is known to lead still, and the writes that it saw are committed.
   */
  private <R> CompletableFuture<R> confirmed(Throwable failure, Optional<Long> term) {
    Throwable cause = FailureCause.of(failure);
    if (cause instanceof StoreException refused ? !OF_STATE.contains(refused.reason())
        : !CODES_OF_STATE.contains(Status.fromThrowable(cause).getCode())) {
      return CompletableFuture.failedFuture(cause);
    }
    return written(_ -> term).thenCompose(_ -> stillLeads(term, StoreException.Reason.NOT_LEADER))
        .thenCompose(_ -> CompletableFuture.failedFuture(cause));
  }

  /** For the response to a write that may have stored nothing, which is a read too. */
  public <R> CompletableFuture<R> ifStillLeading(R response) {
    return stillLeads(store.leading(), StoreException.Reason.OUTCOME_UNKNOWN).thenApply(_ -> response);
  }

  private CompletableFuture<Void> stillLeads(Optional<Long> term, StoreException.Reason otherwise) {
    CompletableFuture<Void> leads = new CompletableFuture<>();
    waiting.add(leads, ReasonCode.OUTCOME_UNKNOWN);
    store.readBarrier().whenCompleteAsync((_, unconfirmed) -> {
      boolean isLeader = unconfirmed == null && term.isPresent() && store.leading().equals(term);
      complete(leads, null, isLeader ? null : new StoreException(otherwise));
    }, workers);
    return leads;
  }

  /** The rights are those of the head, so a change of the policy counts for the very next write. */
  private <R> Function<Transaction, R> checked(Function<Transaction, R> closure, Optional<User> user) {
    return user.isEmpty() ? closure : head -> runAs(user, policy.rightsOf(user, head), head, closure, sizes);
  }

  /** Runs the closure so that it sees and writes only what the user may. */
  public static <R> R runAs(Optional<User> user, Rights rights, Transaction head, Function<Transaction, R> closure,
      TeamBytes sizes) {
    return rights.admin() ? closure.apply(head) : CheckedTransaction.run(closure, head, user.orElseThrow(), rights, sizes);
  }

  private <R> CompletableFuture<R> written(Function<Transaction, R> closure) {
    CompletableFuture<R> written = new CompletableFuture<>();
    waiting.add(written, ReasonCode.OUTCOME_UNKNOWN);
    if (!written.isDone()) {
      store.update(closure, Runnable::run).whenComplete((result, failure) -> complete(written, result, failure));
    }
    return written;
  }

  /** Waits for the read barrier, and retries when it fails during an election; reads have no side effects. */
  private void awaitBarrier(CompletableFuture<Void> visible, int triesLeft) {
    if (visible.isDone()) {
      return;
    }
    store.readBarrier().whenComplete((reached, failure) -> {
      boolean leaderless = absence.isNow();
      if (failure != null && FailureCause.of(failure) instanceof StoreException && (leaderless || triesLeft > 1)) {
        loop.schedule(LeaderAbsence.TICK, () -> awaitBarrier(visible, leaderless ? triesLeft : triesLeft - 1));
      } else {
        complete(visible, null, failure);
      }
    });
  }

  /** Responds with the result, without waiting for a leader. The call must check what its user may see. */
  public static <R> void answer(StreamObserver<R> observer, Supplier<CompletableFuture<R>> call) {
    if (observer instanceof ServerCallStreamObserver<R> served) {
      served.setOnCancelHandler(() -> {}); // drops the response when the caller has disconnected, instead of throwing
    }
    CompletableFuture<R> answer;
    try {
      answer = call.get();
    } catch (RuntimeException refused) {
      answer = CompletableFuture.failedFuture(refused);
    }
    answer.whenComplete((result, failure) -> send(observer, result, failure));
  }

  private static <R> void send(StreamObserver<R> observer, R result, Throwable failure) {
    if (failure != null) {
      observer.onError(Failure.status(failure).asRuntimeException(ReasonTrailer.of(Failure.reason(failure))));
    } else {
      observer.onNext(result);
      observer.onCompleted();
    }
  }

  private static <R> void complete(CompletableFuture<R> future, R result, Throwable failure) {
    if (failure != null) {
      future.completeExceptionally(failure);
    } else {
      future.complete(result);
    }
  }

  /**
   * Ends calls that wait for the cluster: with their response, with an error when there has been no leader for ten ticks, or
   * after {@link #LONGEST}. One timer checks all calls, and runs only while there are any.
   */
  private static final class Waiting {

    /** The timeout of calls. The requested change may still happen afterwards. */
    static final Duration LONGEST = Duration.ofSeconds(60);

    private record Call(CompletableFuture<?> answer, long sinceNanos, ReasonCode ifOverdue) {

      void fail(Status status) {
        answer.completeExceptionally(Refusal.of(status, ifOverdue, status.getDescription()));
      }
    }

    private final Environment environment;
    private final EventLoop loop;
    private final LeaderAbsence absence;
    private final Set<Call> calls = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean looking = new AtomicBoolean();

    Waiting(Environment environment, EventLoop loop, LeaderAbsence absence) {
      this.environment = environment;
      this.loop = loop;
      this.absence = absence;
    }

    /** Watches a call until it has a response. */
    void add(CompletableFuture<?> answer, ReasonCode ifOverdue) {
      if (absence.isLong()) {
        answer.completeExceptionally(absence.explainedRefusal());
        return;
      }
      Call call = new Call(answer, environment.monotonicNanos(), ifOverdue);
      calls.add(call);
      answer.whenComplete((result, failure) -> calls.remove(call));
      scheduleCheck();
    }

    private void scheduleCheck() {
      if (!calls.isEmpty() && looking.compareAndSet(false, true)) {
        loop.schedule(LeaderAbsence.TICK, this::endOverdue);
      }
    }

    private void endOverdue() {
      looking.set(false);
      if (absence.isLong()) {
        calls.forEach(call -> call.fail(absence.explainedRefusal().getStatus()));
      }
      long oldest = environment.monotonicNanos() - LONGEST.toNanos();
      calls.stream().filter(call -> call.sinceNanos < oldest).forEach(call -> call.fail(
          Status.DEADLINE_EXCEEDED.withDescription("not answered within " + LONGEST.toSeconds()
              + " s; the request may still complete, check before retrying")));
      scheduleCheck();
    }
  }
}
