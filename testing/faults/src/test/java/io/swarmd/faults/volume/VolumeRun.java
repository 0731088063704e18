package io.swarmd.faults.volume;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Annotations;
import io.swarmd.api.ControlGrpc.ControlBlockingStub;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.Driver;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.ListVolumesRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.RemoveVolumeRequest;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeAccessMode;
import io.swarmd.api.VolumeAccessMode.Scope;
import io.swarmd.api.VolumeAccessMode.Sharing;
import io.swarmd.api.VolumeSpec;
import io.swarmd.csi.folders.FolderStore;
import io.swarmd.faults.cluster.LanNetwork;
import io.swarmd.faults.cluster.Managers;
import io.swarmd.faults.cluster.Polling;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Lan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster whose services use volumes: three for one writer each, and one with a writer and readers on several nodes. Not
 * thread-safe.
 */
public final class VolumeRun implements AutoCloseable {

  private static final int MANAGERS = 3;
  private static final int NODES = 3;
  private static final String SHARED = "shared";
  private static final List<String> VOLUMES = List.of("one", "two", "three", SHARED);

  private final Folder directory;
  private final Lan lan;
  private final FolderStore store;
  private final Managers managers;
  private final List<StorageNode> nodes = new ArrayList<>();
  private final List<VolumeUser> users = new ArrayList<>();

  private VolumeRun(Folder directory, Lan lan, FolderStore store, Managers managers) {
    this.directory = directory;
    this.lan = lan;
    this.store = store;
    this.managers = managers;
  }

  /** @param base for state and logs, which are kept at the end */
  public static VolumeRun start(Path base) throws IOException {
    Folder directory = Folder.create();
    Lan lan = new Lan(directory.path());
    Managers managers = Managers.start(base, MANAGERS, new LanNetwork(lan, MANAGERS));
    VolumeRun run = new VolumeRun(directory, lan, FolderStore.in(base.resolve("store")), managers);
    try {
      run.fill(base);
      return run;
    } catch (RuntimeException | Error failed) {
      run.close();
      throw failed;
    }
  }

  private void fill(Path base) {
    for (int number = 1; number <= NODES; number++) {
      nodes.add(StorageNode.start("n" + number, lan, store, directory.path(), base, managers.network().address(0),
          managers.joinTokens()));
    }
    for (String volume : VOLUMES) {
      create(volume);
      users.add(new VolumeUser("writer-" + volume, volume, 1, true, base));
    }
    users.add(new VolumeUser("readers", SHARED, 2, false, base));
    users.forEach(user -> {
      if (!user.writes()) {
        awaitProgress();
      }
      control("create " + user.service(), control ->
          control.createService(CreateServiceRequest.newBuilder().setSpec(user.spec()).build()));
    });
    awaitProgress();
  }

  private void create(String volume) {
    boolean shared = volume.equals(SHARED);
    VolumeSpec spec = VolumeSpec.newBuilder().setAnnotations(Annotations.newBuilder().setName(volume))
        .setDriver(Driver.newBuilder().setName(StorageNode.DRIVER))
        .setAccessMode(VolumeAccessMode.newBuilder().setScope(shared ? Scope.MULTI_NODE : Scope.SINGLE_NODE)
            .setSharing(shared ? Sharing.ONE_WRITER : Sharing.NONE)
            .setMount(VolumeAccessMode.MountVolume.getDefaultInstance())).build();
    control("create " + volume, control -> control.createVolume(CreateVolumeRequest.newBuilder().setSpec(spec).build()));
  }

  public Managers managers() {
    return managers;
  }

  public List<StorageNode> nodes() {
    return List.copyOf(nodes);
  }

  /** Makes a call until it succeeds, as managers may be without a leader, and updates may be out of sequence. */
  private <A> A control(String what, Function<ControlBlockingStub, A> call) {
    List<A> answers = new ArrayList<>();
    List<String> refusals = new ArrayList<>();
    if (!Polling.within(Polling.LIMIT, () -> {
      try {
        answers.add(call.apply(Managers.control(managers.leader())));
        return true;
      } catch (StatusRuntimeException refused) {
        refusals.add(refused.getMessage());
        // The effect of an earlier call whose response was lost.
        return refused.getStatus().getCode() == Code.ALREADY_EXISTS || refused.getStatus().getCode() == Code.NOT_FOUND;
      }
    })) {
      throw new AssertionError(what + ": " + refusals.getLast());
    }
    return answers.isEmpty() ? null : answers.getFirst();
  }

  private List<Service> services() {
    return control("list services",
        control -> control.listServices(ListServicesRequest.getDefaultInstance()).getServicesList());
  }

  private List<Volume> volumes() {
    return control("list volumes", control -> control.listVolumes(ListVolumesRequest.getDefaultInstance()).getVolumesList());
  }

  /** Drains or reactivates a node. */
  public void drain(StorageNode node, boolean drained) {
    control("drain " + node.name(), control -> {
      Node found = control.listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
          .filter(each -> each.getDescription().getHostname().equals(node.name())).findFirst().orElseThrow();
      return control.updateNode(UpdateNodeRequest.newBuilder().setNodeId(found.getId())
          .setNodeVersion(found.getMeta().getVersion()).setSpec(found.getSpec().toBuilder().setAvailability(
              drained ? NodeSpec.Availability.DRAIN : NodeSpec.Availability.ACTIVE)).build());
    });
  }

  /** Replaces all tasks of all services, as {@code docker service update --force} does. */
  public void replaceTasks() {
    for (VolumeUser user : users) {
      control("update " + user.service(), control -> {
        Service found = control.listServices(ListServicesRequest.getDefaultInstance()).getServicesList().stream()
            .filter(each -> each.getSpec().getAnnotations().getName().equals(user.service())).findFirst().orElseThrow();
        var spec = found.getSpec().toBuilder();
        spec.getTaskBuilder().setForceUpdate(spec.getTask().getForceUpdate() + 1);
        return control.updateService(UpdateServiceRequest.newBuilder().setServiceId(found.getId())
            .setServiceVersion(found.getMeta().getVersion()).setSpec(spec).build());
      });
    }
  }

  /** Waits until every service that was created has done more work than before. */
  public void awaitProgress() {
    Map<VolumeUser, Long> before = new HashMap<>();
    List<String> created = services().stream().map(service -> service.getSpec().getAnnotations().getName()).toList();
    users.stream().filter(user -> created.contains(user.service())).forEach(user -> before.put(user, user.progress()));
    if (!Polling.within(Polling.LIMIT, () -> before.entrySet().stream()
        .allMatch(user -> user.getKey().progress() > user.getValue()))) {
      throw new AssertionError("no progress: " + before.keySet().stream()
          .filter(user -> user.progress() <= before.get(user)).map(VolumeUser::service).toList() + "\n" + state());
    }
  }

  private String state() {
    List<Task> tasks = control("list tasks", control ->
        control.listTasks(ListTasksRequest.getDefaultInstance()).getTasksList());
    return Stream.concat(tasks.stream().map(task -> task.getServiceAnnotations().getName() + " " + task.getId() + " on "
            + task.getNodeId() + ": " + task.getStatus().getState() + ", wanted " + task.getDesiredState() + ", "
            + task.getStatus().getMessage() + " " + task.getStatus().getErr()),
        volumes().stream().map(volume -> volume.getSpec().getAnnotations().getName() + ": "
            + volume.getPublishStatusList().toString().replaceAll("\\s+", " "))).collect(Collectors.joining("\n"));
  }

  /** All violations so far. */
  public List<String> violations() throws IOException {
    List<String> wrong = new ArrayList<>(DriverCalls.of(store.calls()).violations());
    for (VolumeUser user : users) {
      if (user.writes()) {
        wrong.addAll(user.violations(store.volume("id-" + user.volume())));
      }
    }
    Path complaints = VolumeUser.errorsFile(store.directory().getParent());
    if (Files.exists(complaints)) {
      wrong.addAll(Files.readAllLines(complaints));
    }
    return wrong;
  }

  /** The number of lines written, and of calls to drivers. */
  public String summary() throws IOException {
    long lines = 0;
    for (String volume : VOLUMES) {
      lines += Files.readAllLines(store.volume("id-" + volume).resolve("lines")).size();
    }
    return lines + " lines written, " + store.calls().size() + " calls to drivers";
  }

  /** Removes all services; returns the places where volumes are still in use after a while, which should be none. */
  public List<String> removeServices() throws IOException {
    for (Service service : services()) {
      control("remove " + service.getId(), control ->
          control.removeService(RemoveServiceRequest.newBuilder().setServiceId(service.getId()).build()));
    }
    Polling.within(Polling.LIMIT, () -> volumes().stream().allMatch(volume -> volume.getPublishStatusCount() == 0));
    List<String> left = new ArrayList<>(DriverCalls.of(store.calls()).inUse());
    volumes().stream().filter(volume -> volume.getPublishStatusCount() > 0).forEach(volume -> left.add(volume.toString()));
    nodes.forEach(node -> left.addAll(node.mounted()));
    return left;
  }

  /** Removes all volumes, and waits until the CSI plugin has none. */
  public void removeVolumes() {
    volumes().forEach(volume -> control("remove " + volume.getId(), control ->
        control.removeVolume(RemoveVolumeRequest.newBuilder().setVolumeId(volume.getId()).build())));
    Polling.until("the end of all volumes", () -> volumes().isEmpty()
        && VOLUMES.stream().noneMatch(volume -> Files.exists(store.volume("id-" + volume))));
  }

  @Override
  public void close() throws IOException {
    lan.close();
    managers.close();
    directory.close();
  }
}
