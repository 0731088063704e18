package io.swarmd.controlapi.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Annotations;
import io.swarmd.api.Config;
import io.swarmd.api.Extension;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.SelectBy;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.Version;
import io.swarmd.api.WatchActionKind;
import io.swarmd.api.WatchGrpc;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.WatchRequest;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.StoreFixture;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The stream of changes (control sheet, section 15). */
class WatchServiceTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(5);
  private final StoreFixture store = StoreFixture.leading(environment);
  private final WatchService service = new WatchService(environment, store.store());
  private final Server server;
  private final ManagedChannel channel;

  WatchServiceTest() throws IOException {
    server = InProcessServerBuilder.forName("watch").directExecutor()
        .addService(service).build().start();
    channel = InProcessChannelBuilder.forName("watch").directExecutor().build();
  }

  @AfterEach
  void close() {
    channel.shutdownNow();
    server.shutdownNow();
  }

  /** Records the messages of a watch. */
  private static final class Seen implements StreamObserver<WatchMessage> {
    final List<WatchMessage> messages = new ArrayList<>();
    Status end;

    @Override
    public void onNext(WatchMessage message) {
      messages.add(message);
    }

    @Override
    public void onError(Throwable failure) {
      end = Status.fromThrowable(failure);
    }

    @Override
    public void onCompleted() {
      end = Status.OK;
    }

    List<WatchMessage.Event> events() {
      return messages.stream().flatMap(message -> message.getEventsList().stream()).toList();
    }
  }

  private Seen watch(WatchRequest.Builder request) {
    Seen seen = new Seen();
    WatchGrpc.newStub(channel).watch(request.build(), seen);
    environment.runDue();
    return seen;
  }

  private static WatchRequest.Builder on(String kind, int actions, SelectBy... selectors) {
    return WatchRequest.newBuilder().addEntries(WatchRequest.WatchEntry.newBuilder()
        .setKind(kind).setActionValue(actions).addAllFilters(List.of(selectors)));
  }

  private static Node node(String id) {
    return Node.newBuilder().setId(id).build();
  }

  @Tag("control-40")
  @Test
  void onlyRequestedActionsAreSent() {
    Seen seen = watch(on("node", 5));
    store.commit(node("a"));
    store.commit(node("a").toBuilder().setVXLANUDPPort(1).build());
    store.delete(Table.NODE, "a");
    environment.runDue();

    assertThat(seen.messages.getFirst()).isEqualTo(WatchMessage.getDefaultInstance());
    assertThat(seen.events()).extracting(WatchMessage.Event::getAction).containsExactly(
        WatchActionKind.WATCH_ACTION_CREATE, WatchActionKind.WATCH_ACTION_REMOVE);
    assertThat(seen.events().getLast().getObject().getNode().getVXLANUDPPort()).isEqualTo(1);
  }

  @Tag("control-41")
  @Test
  void onlyLiveUpdatesIncludeOldObjects() {
    store.commit(node("a"));
    store.commit(node("a").toBuilder().setVXLANUDPPort(1).build());
    Seen seen = watch(on("node", 7).setIncludeOldObject(true).setResumeFrom(Version.getDefaultInstance()));
    store.commit(node("a").toBuilder().setVXLANUDPPort(2).build());
    environment.runDue();

    assertThat(seen.events()).extracting(WatchMessage.Event::hasOldObject).containsExactly(false, false, true);
    assertThat(seen.events().getLast().getOldObject().getNode().getVXLANUDPPort()).isEqualTo(1);
  }

  @Test
  void watchesEndWhenTheManagerStops() {
    Seen seen = watch(on("node", 7));
    service.endStreams();
    environment.runDue();
    Seen late = watch(on("node", 7));

    for (Seen ended : List.of(seen, late)) {
      assertThat(ended.end.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
      assertThat(ended.end.getDescription())
          .isEqualTo("this manager stops: watch at another one, from the last version seen");
    }
  }

  @Tag("control-42")
  @Test
  void aResumedWatchMissesNothing() {
    store.commit(node("a"));
    Seen first = watch(on("node", 7));
    store.commit(node("b"));
    environment.runDue();
    Version last = first.messages.getLast().getVersion();
    store.commit(node("c"));
    Seen resumed = watch(on("node", 7).setResumeFrom(last));
    store.commit(node("d"));
    environment.runDue();

    assertThat(resumed.messages.getFirst()).isEqualTo(WatchMessage.getDefaultInstance());
    assertThat(resumed.events()).extracting(event -> event.getObject().getNode().getId()).containsExactly("c", "d");
    long stamped = store.get(Table.NODE, "d").getMeta().getVersion().getIndex();
    assertThat(watch(on("node", 7).setResumeFrom(Version.newBuilder().setIndex(stamped))).events())
        .extracting(event -> event.getObject().getNode().getId()).containsExactly("d");
  }

  @Tag("control-42")
  @Test
  @Tag("longer")
  void expiredVersionIsRefused() {
    store.commit(node("a"));
    Version old = Version.newBuilder().setIndex(store.view().version()).build();
    String notes = "x".repeat(1 << 20);
    for (int number = 0; number < 40; number++) {
      Node.Builder large = node("large" + number).toBuilder();
      large.getSpecBuilder().getAnnotationsBuilder().putLabels("notes", notes);
      store.commit(large.build());
    }

    Seen late = watch(on("node", 7).setResumeFrom(old));

    assertThat(late.end.getDescription()).isEqualTo("requested index is unavailable due to compaction");
    Version listed = Version.newBuilder().setIndex(store.view().version()).build();
    Seen anew = watch(on("node", 7).setResumeFrom(listed));
    store.commit(node("b"));
    environment.runDue();
    assertThat(anew.events()).extracting(event -> event.getObject().getNode().getId()).containsExactly("b");
  }

  @ParameterizedTest
  @ValueSource(longs = {99, -1})
  void futureVersionIsRefused(long unsignedVersion) {
    Seen seen = watch(on("node", 7).setResumeFrom(Version.newBuilder().setIndex(unsignedVersion)));

    assertThat(seen.end.getCode()).isEqualTo(Status.Code.UNKNOWN);
    assertThat(seen.end.getDescription()).isEqualTo("versions are out of order");
  }

  @Tag("control-43")
  @Test
  void contradictoryRequestsAreRefused() {
    SelectBy id = SelectBy.newBuilder().setId("a").build();
    SelectBy prefix = SelectBy.newBuilder().setIdPrefix("a").build();

    assertThat(watch(on("node", 7, id, prefix)).end.getDescription()).isEqualTo("conflicting filters specified");
    assertThat(watch(on("", 7)).end.getDescription()).isEqualTo("no kind of object specified");
    Seen noAction = watch(on("node", 0));
    assertThat(noAction.end.getDescription()).isEqualTo("unrecognized action");
    assertThat(noAction.end.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
  }

  @Tag("control-44")
  @Test
  void aTransactionIsOneMessage() {
    Seen seen = watch(on("task", 7));
    store.commit(task("t1", 1), task("t2", 2), task("t3", 3));
    environment.runDue();

    assertThat(seen.messages).hasSize(2);
    assertThat(seen.messages.getLast().getEventsCount()).isEqualTo(3);
    assertThat(seen.messages.getLast().getVersion().getIndex()).isEqualTo(store.view().version());
  }

  /** SwarmKit accepts these selectors, and they match everything there (control sheet, section 15). */
  @Test
  void referencesToAnObjectCanBeWatched() {
    Seen tasks = watch(on("task", 7, SelectBy.newBuilder().setReferencedNetworkId("net").build()));
    Seen services = watch(on("service", 7, SelectBy.newBuilder().setReferencedSecretId("key").build()));
    Seen nodes = watch(on("node", 7, SelectBy.newBuilder().setReferencedConfigId("conf").build()));
    Task.Builder onNet = task("t1", 1).toBuilder();
    onNet.getSpecBuilder().addNetworksBuilder().setTarget("net");
    Service.Builder withKey = Service.newBuilder().setId("s1");
    withKey.getSpecBuilder().getTaskBuilder().getContainerBuilder().addSecretsBuilder().setSecretId("key");
    store.commit(onNet.build(), task("t2", 2), withKey.build(), Service.newBuilder().setId("s2").build(), node("a"));
    environment.runDue();

    assertThat(tasks.events()).extracting(event -> event.getObject().getTask().getId()).containsExactly("t1");
    assertThat(services.events()).extracting(event -> event.getObject().getService().getId()).containsExactly("s1");
    assertThat(nodes.events()).hasSize(1);
  }

  /** Any unknown kind is one that an extension defines (control sheet, 15, 2). */
  @Test
  void resourcesAreWatchedByTheirKind() {
    store.commit(extension("e1", "car"), extension("e2", "bike"));
    Seen cars = watch(on("car", 7));
    Seen resources = watch(on("resource", 7));
    Seen extensions = watch(on("extension", 7).setResumeFrom(Version.getDefaultInstance()));
    store.commit(resource("r1", "car"), resource("r2", "bike"));
    store.delete(Table.RESOURCE, "r1");
    environment.runDue();

    assertThat(cars.events()).extracting(event -> event.getObject().getResource().getId()).containsExactly("r1", "r1");
    assertThat(resources.events()).isEmpty();
    assertThat(extensions.events()).extracting(event -> event.getObject().getExtension().getId())
        .containsExactly("e1", "e2");
  }

  private static Extension extension(String id, String name) {
    return Extension.newBuilder().setId(id).setAnnotations(Annotations.newBuilder().setName(name)).build();
  }

  private static Resource resource(String id, String kind) {
    return Resource.newBuilder().setId(id).setAnnotations(Annotations.newBuilder().setName(id)).setKind(kind).build();
  }

  private static Task task(String id, long slot) {
    return Task.newBuilder().setId(id).setServiceId("s").setSlot(slot).setDesiredState(TaskState.RUNNING).build();
  }

  @Test
  void selectorsFilterObjects() {
    SelectBy.Builder slot = SelectBy.newBuilder();
    slot.getSlotBuilder().setServiceId("s").setSlot(2);
    Seen bySlot = watch(on("task", 7, slot.build()));
    Seen byState = watch(on("task", 7, SelectBy.newBuilder().setDesiredState(TaskState.SHUTDOWN).build()));
    Seen byPrefix = watch(on("task", 7, SelectBy.newBuilder().setIdPrefix("t3").build()));
    store.commit(task("t1", 1), task("t2", 2), task("t3", 3));
    environment.runDue();

    assertThat(bySlot.events()).extracting(event -> event.getObject().getTask().getId()).containsExactly("t2");
    assertThat(byState.events()).isEmpty();
    assertThat(byPrefix.events()).extracting(event -> event.getObject().getTask().getId()).containsExactly("t3");
  }

  @Test
  void aClientThatDoesNotReadLargeObjectsIsDisconnected() {
    int actions = WatchActionKind.WATCH_ACTION_CREATE_VALUE | WatchActionKind.WATCH_ACTION_REMOVE_VALUE;
    Seen reading = watch(on("config", actions));
    Seen stalled = new Seen();
    ClientCall<WatchRequest, WatchMessage> call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {
      @Override
      public void onClose(Status status, Metadata trailers) {
        stalled.end = status;
      }
    }, new Metadata());
    call.sendMessage(on("config", actions).build());
    call.halfClose();
    environment.runDue();

    Config.Builder large = Config.newBuilder().setId("large");
    large.getSpecBuilder().setData(ByteString.copyFrom(new byte[1_000_000]));
    for (int round = 0; round < 35; round++) {
      store.commit(large.build());
      store.delete(Table.CONFIG, "large");
    }

    assertThat(stalled.end.getDescription()).isEqualTo("requested index is unavailable due to compaction");
    assertThat(reading.end).isNull();
  }
}
