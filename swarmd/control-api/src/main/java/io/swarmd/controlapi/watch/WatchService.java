package io.swarmd.controlapi.watch;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.SelectBy;
import io.swarmd.api.WatchGrpc;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.WatchRequest;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.store.Store;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The Watch service. Every manager serves it from its own store. It hides nothing from managers and admins, and other users
 * get what they may see. A watch that resumes from the last received version misses nothing.
 */
public final class WatchService extends WatchGrpc.WatchImplBase {

  private final Store store;
  private final EventLoop loop;
  /** Active watches; only used on the loop. */
  private final Set<ClientWatch> watches = new HashSet<>();
  private boolean stopped;

  public WatchService(Environment environment, Store store) {
    this.store = store;
    this.loop = environment.newLoop("watch-service");
  }

  @Override
  public void watch(WatchRequest request, StreamObserver<WatchMessage> observer) {
    try {
      WatchEntries.check(request.getEntriesList());
    } catch (StatusRuntimeException refused) {
      observer.onError(refused);
      return;
    }
    ClientWatch watch =
        new ClientWatch(request, (ServerCallStreamObserver<WatchMessage>) observer, loop, watches::remove);
    loop.execute(() -> {
      watches.add(watch);
      if (stopped) {
        watch.stop();
      } else {
        watch.start(store);
      }
    });
  }

  /**
   * Ends all watches, including new ones, because this manager stops. Their clients get an error immediately, instead of a broken
   * connection after the servers' shutdown timeout.
   */
  public void endStreams() {
    loop.execute(() -> {
      stopped = true;
      List.copyOf(watches).forEach(ClientWatch::stop);
    });
  }

  /** Validates the entries of a watch request (control sheet, 15, 1 and 11). Pure. */
  private static final class WatchEntries {

    private static final int ALL_ACTIONS = 7;

    /** Fields that only one selector of an entry may use. */
    private enum Field {
      ID, NAME, CUSTOM, SERVICE_OR_SLOT, NODE, DESIRED_STATE, ROLE, MEMBERSHIP, NETWORK, SECRET, CONFIG, KIND
    }

    private WatchEntries() {}

    static void check(List<WatchRequest.WatchEntry> entries) {
      for (WatchRequest.WatchEntry entry : entries) {
        if (entry.getKind().isEmpty()) {
          throw Refusal.invalidArgument("no kind of object specified");
        }
        if ((entry.getActionValue() & ALL_ACTIONS) == 0) {
          throw Refusal.invalidArgument("unrecognized action");
        }
        checkSelectors(entry.getFiltersList());
      }
    }

    private static void checkSelectors(List<SelectBy> selectors) {
      Set<Field> used = EnumSet.noneOf(Field.class);
      for (SelectBy selector : selectors) {
        if (Selector.isSet(selector) && !used.add(field(selector))) {
          throw Refusal.invalidArgument("conflicting filters specified");
        }
      }
    }

    private static Field field(SelectBy selector) {
      return switch (selector.getByCase()) {
        case ID, ID_PREFIX -> Field.ID;
        case NAME, NAME_PREFIX -> Field.NAME;
        case CUSTOM, CUSTOM_PREFIX -> Field.CUSTOM;
        case SERVICE_ID, SLOT -> Field.SERVICE_OR_SLOT;
        case NODE_ID -> Field.NODE;
        case DESIRED_STATE -> Field.DESIRED_STATE;
        case ROLE -> Field.ROLE;
        case MEMBERSHIP -> Field.MEMBERSHIP;
        case REFERENCED_NETWORK_ID -> Field.NETWORK;
        case REFERENCED_SECRET_ID -> Field.SECRET;
        case REFERENCED_CONFIG_ID -> Field.CONFIG;
        case KIND, BY_NOT_SET -> Field.KIND;
      };
    }
  }
}
