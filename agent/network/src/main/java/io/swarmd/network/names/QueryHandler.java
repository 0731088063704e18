package io.swarmd.network.names;

import io.swarmd.loop.Environment;
import io.swarmd.network.names.rule.Directory;
import io.swarmd.network.names.rule.Rules;
import io.swarmd.network.names.rule.Verdict;
import io.swarmd.network.names.wire.Answer;
import io.swarmd.network.names.wire.Received;
import io.swarmd.network.names.wire.Received.Question;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.state.NetworkMembers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/** Answers DNS queries: at once if the current state is enough, else after a wait. */
final class QueryHandler {

  /**
   * The longest wait for missing information. Clients repeat a query after 5 s and Docker Engine gives up after 4 s, while
   * writing the rules of many containers that start together takes seconds.
   */
  private static final Duration MAX_WAIT = Duration.ofMillis(3800);

  private final Environment environment;
  private final ChangeSignal changeSignal;
  private volatile Directory directory = Directory.of(ClusterNetworks.NOTHING);

  QueryHandler(Environment environment, ChangeSignal changeSignal) {
    this.environment = environment;
    this.changeSignal = changeSignal;
  }

  synchronized void update(ClusterNetworks networks) {
    directory = directory.after(networks);
    changeSignal.announce();
  }

  Directory directory() {
    return directory;
  }

  /**
   * Answers a query of its own for a service of a network. Loading classes and indexing names would otherwise delay the first
   * queries after a restart, which the standby could have answered at once.
   */
  void warmUp(String networkId, NetworkMembers members) {
    QuerySource source = new QuerySource(
        directory.contextOfUnknownTask("", networkId), true, new QueryQuota(_ -> Optional.empty()));
    members.services().values().stream().findAny().ifPresent(service -> {
      Record queried = Record.newRecord(Name.fromConstantString("tasks." + service.getName() + "."), Type.A, DClass.IN);
      if (Received.read(Message.newQuery(queried).toWire()) instanceof Question question) {
        var _ = answerNow(question, source, question.packetLimit());
      }
    });
  }

  /** Returns the answer if no waiting is needed. */
  Optional<byte[]> answerNow(Question question, QuerySource source, int limit) {
    return encode(question, decide(question, source), limit);
  }

  /** Returns the answer, and may block for seconds. The client's task may become known meanwhile. */
  byte[] answerWaiting(Question question, Supplier<QuerySource> client, int limit) {
    long end = environment.monotonicNanos() + MAX_WAIT.toNanos();
    long counted = changeSignal.count();
    QuerySource source = client.get();
    Verdict verdict = decide(question, source);
    while (verdict instanceof Verdict.Deferred pending) {
      if (changeSignal.await(counted, end - environment.monotonicNanos())) {
        counted = changeSignal.count();
        source = client.get();
        verdict = decide(question, source);
      } else {
        verdict = pending.fallback();
      }
    }
    QueryQuota quota = source.quota();
    return encode(question, verdict, limit).orElseGet(() -> quota.outside().query(question)
        .map(answer -> Answer.forwarded(question, answer, limit)).orElseGet(() -> Answer.failure(question)));
  }

  private Verdict decide(Question question, QuerySource source) {
    return new Rules(source.context(), source.ready(), directory).answer(question.queried());
  }

  private Optional<byte[]> encode(Question question, Verdict verdict, int limit) {
    return switch (verdict) {
      case Verdict.Known known -> Optional.of(Answer.authoritative(question, shuffled(known.answers()), known.additional(),
          limit));
      case Verdict.NoTasks nobody -> Optional.of(Answer.nxdomain(question));
      case Verdict.Unresolvable unable -> Optional.of(Answer.failure(question));
      case Verdict.Forward outside -> Optional.empty();
      case Verdict.Deferred pending -> Optional.empty();
    };
  }

  /** Shuffles the addresses, because clients take the first. So each address gets the same share of clients. */
  private List<Record> shuffled(List<Record> records) {
    List<Record> shuffled = new ArrayList<>(records);
    Collections.shuffle(shuffled, Random.from(environment.random()));
    return shuffled;
  }
}
