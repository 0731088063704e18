package io.swarmd.faults.client;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.SelectBy;
import io.swarmd.api.Version;
import io.swarmd.api.WatchActionKind;
import io.swarmd.api.WatchGrpc;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.WatchRequest;
import io.swarmd.api.v1.DescribeReplicaResponse;
import io.swarmd.faults.cluster.ManagerProcess;
import io.swarmd.faults.history.Answer;
import io.swarmd.faults.history.ObjectChange;
import io.swarmd.faults.history.ObjectKind;
import io.swarmd.faults.history.ObjectState;
import io.swarmd.faults.history.WatchEvent;
import io.swarmd.faults.history.WatchRecord;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/**
 * Watches all objects through one manager until that fails or a random time is over, then through the next. Each stream resumes
 * after the last received version. If no manager has that version any more, the watcher starts again from the current state.
 * Runs on its own thread.
 */
final class Watcher implements Runnable {

  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final int MOST_STAY_SECONDS = 20;
  private static final int EVERYTHING = WatchActionKind.WATCH_ACTION_CREATE_VALUE
      | WatchActionKind.WATCH_ACTION_UPDATE_VALUE | WatchActionKind.WATCH_ACTION_REMOVE_VALUE;
  private static final String FORGOTTEN = "requested index is unavailable due to compaction";

  private final String name;
  private final List<ManagerProcess> managers;
  private final RandomGenerator random;
  private final List<StreamRecorder> streams = new CopyOnWriteArrayList<>();
  private final Context.CancellableContext context = Context.current().withCancellation();
  private volatile boolean over;
  private int at;
  private int forgotten;

  /**
   * Creates a watcher.
   *
   * @param home the first manager
   * @param from the version after which to start
   */
  Watcher(String name, List<ManagerProcess> managers, int home, long from, RandomGenerator random) {
    this.name = name;
    this.managers = managers;
    this.random = random;
    this.at = home;
    streams.add(new StreamRecorder(name, managers.get(home).name(), from));
  }

  @Override
  public void run() {
    while (!over) {
      StreamRecorder stream = streams.getLast();
      context.run(() -> {
        Answer.Refused ending = follow(stream);
        if (!over) {
          stream.end(ending);
          goOn(stream, ending);
        }
      });
    }
  }

  /** Returns why the stream ended. When the watcher ends it, that looks like a timeout of the call. */
  private Answer.Refused follow(StreamRecorder stream) {
    WatchRequest request = WatchRequest.newBuilder()
        .addAllEntries(Arrays.stream(ObjectKind.values()).map(Watcher::everyChange).toList())
        .setIncludeOldObject(random.nextBoolean())
        .setResumeFrom(Version.newBuilder().setIndex(stream.reached())).build();
    WatchGrpc.WatchBlockingStub watch = WatchGrpc.newBlockingStub(managers.get(at).channel());
    try {
      Iterator<WatchMessage> messages = (random.nextBoolean() ? watch
          : watch.withDeadlineAfter(1 + random.nextInt(MOST_STAY_SECONDS), TimeUnit.SECONDS)).watch(request);
      while (messages.hasNext()) {
        WatchMessage message = messages.next();
        if (message.getEventsCount() > 0) {
          stream.add(watchEvent(message));
        }
      }
      return new Answer.Refused("OK", "the stream ended without a word");
    } catch (StatusRuntimeException ended) {
      return Register.refused(ended);
    }
  }

  private static WatchRequest.WatchEntry everyChange(ObjectKind kind) {
    WatchRequest.WatchEntry.Builder entry =
        WatchRequest.WatchEntry.newBuilder().setKind(kind.toString()).setActionValue(EVERYTHING);
    return kind.comesAndGoes()
        ? entry.addFilters(SelectBy.newBuilder().setNamePrefix(Register.NAMES_BEGIN_WITH)).build() : entry.build();
  }

  private static WatchEvent watchEvent(WatchMessage message) {
    return new WatchEvent(System.nanoTime(), message.getVersion().getIndex(), message.getEventsList().stream()
        .map(event -> new ObjectChange(switch (event.getAction()) {
          case WATCH_ACTION_CREATE -> ObjectChange.Kind.CREATED;
          case WATCH_ACTION_UPDATE -> ObjectChange.Kind.UPDATED;
          case WATCH_ACTION_REMOVE -> ObjectChange.Kind.REMOVED;
          case WATCH_ACTION_UNKNOWN, UNRECOGNIZED -> throw new IllegalStateException("an event of no kind: " + event);
        }, seen(event.getObject()))).toList(),
        message.getEventsList().stream().filter(WatchMessage.Event::hasOldObject)
            .map(event -> seen(event.getOldObject())).toList());
  }

  private static ObjectState seen(io.swarmd.api.Object wrapped) {
    return Register.seen((Message) wrapped.getAllFields().values().iterator().next());
  }

  private void goOn(StreamRecorder stream, Answer.Refused ending) {
    forgotten = ending.text().equals(FORGOTTEN) ? forgotten + 1 : 0;
    at = (at + 1) % managers.size();
    if (forgotten >= managers.size()) {
      forgotten = 0;
      streams.add(new StreamRecorder(name, managers.get(at).name(), versionNow()));
    } else {
      LockSupport.parkNanos(PAUSE.toNanos());
      streams.add(new StreamRecorder(name, managers.get(at).name(), stream.reached()));
    }
  }

  private long versionNow() {
    Optional<DescribeReplicaResponse> copy = managers.get(at).describe(false);
    while (copy.isEmpty() && !over) {
      at = (at + 1) % managers.size();
      copy = managers.get(at).describe(false);
    }
    return copy.map(DescribeReplicaResponse::getVersion).orElse(0L);
  }

  /** The version up to which everything was received. */
  long reached() {
    return streams.getLast().reached();
  }

  /** How often it had to start again from the current state. */
  long restarts() {
    long anew = 0;
    for (int stream = 1; stream < streams.size(); stream++) {
      anew += streams.get(stream).watching().resumedFrom() != streams.get(stream - 1).reached() ? 1 : 0;
    }
    return anew;
  }

  /** The records of all its streams so far. */
  List<WatchRecord> watchings() {
    return streams.stream().map(StreamRecorder::watching).toList();
  }

  void end() {
    over = true;
    context.cancel(null);
  }
}
