package io.swarmd.swarmd.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.Cluster;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.GetClusterRequest;
import io.swarmd.api.GetNetworkRequest;
import io.swarmd.api.GetNodeRequest;
import io.swarmd.api.GetResourceRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Meta;
import io.swarmd.api.Mount;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Resource;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.Version;
import io.swarmd.api.v1.BackupManifest;
import io.swarmd.api.v1.ServiceVersion;
import io.swarmd.api.v1.ServiceVersions;
import io.swarmd.ca.bootstrap.ClusterSettings;
import io.swarmd.ca.bootstrap.FirstObjects;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.record.InternalResources;
import io.swarmd.model.time.WireTime;
import io.swarmd.raftstore.backup.BackupContents;
import io.swarmd.store.ReplicatedLog.Stored;
import io.swarmd.store.Table;
import io.swarmd.swarmd.manager.ImportedCluster;
import io.swarmd.swarmd.manager.Restoration;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A swarm with an object of each old shape. Its service has used up its two restarts, and only its first version has worked. */
public final class OldSwarm implements ImportedCluster {

  public static final String CLUSTER = "old-cluster";
  public static final String NODE = "old-node";
  public static final String NETWORK = "old-network";
  public static final String SERVICE = "old-service";
  public static final String LAST_TASK = SERVICE + "-3";

  private static final String STICKY_SERVICE = "old-sticky-service";
  private static final String VOLUME = "old-volume";
  private static final Version VERSION = Version.newBuilder().setIndex(1).build();

  public final ByteString certificate;
  public final ByteString key;
  final Cluster sound;
  private final Instant now;
  private final List<Message> objects = new ArrayList<>();

  public OldSwarm(Instant now) {
    this.now = now;
    CertificateAuthority authority = CertificateAuthority.create(now);
    certificate = ByteString.copyFrom(authority.roots().bundle());
    key = ByteString.copyFrom(authority.keyPem());
    sound = FirstObjects.cluster(CLUSTER, authority, ClusterSettings.defaults(), new SecureRandom());
    Cluster.Builder cluster = sound.toBuilder().setMeta(meta(0));
    cluster.getRootCaBuilder().setCaCert(certificate.concat(key));
    Node.Builder node = Node.newBuilder().setId(NODE).setMeta(meta(0));
    node.getStatusBuilder().setState(NodeStatus.State.DOWN);
    node.getDescriptionBuilder().setHostname(NODE).getTlsInfoBuilder().setTrustRoot(certificate.concat(key));
    objects.addAll(List.of(cluster.build(), node.build(), network()));
    objects.add(ServiceHistory.EXTENSION.toBuilder().setMeta(meta(0)).build());
    objects.addAll(service(SERVICE, ""));
  }

  /** It is stopped, and its slot has a node. Only daemons get it; {@link SlotHomesTest} covers it in a bare store. */
  private List<Message> stickyService() {
    ServiceSpec.Builder spec = spec(STICKY_SERVICE, "one").toBuilder();
    spec.getReplicatedBuilder().setReplicas(0);
    spec.getAnnotationsBuilder().putLabels(Sticky.LABEL, "true");
    spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.VOLUME).setSource(VOLUME).setTarget("/v");
    Resource.Builder slot = Resource.newBuilder().setId(Home.FORMER_SLOT_KIND + "." + STICKY_SERVICE + ".1").setMeta(meta(0))
        .setKind(Home.FORMER_SLOT_KIND);
    slot.getAnnotationsBuilder().setName(slot.getId())
        .putAllLabels(Map.of("service", STICKY_SERVICE, "slot", "1", "node", NODE, "node-name", NODE));
    return List.of(Service.newBuilder().setId(STICKY_SERVICE).setMeta(meta(0)).setSpec(spec).setSpecVersion(VERSION).build(),
        InternalResources.extension(Home.FORMER_SLOT_KIND, "slots").toBuilder().setMeta(meta(0)).build(), slot.build());
  }

  private Meta meta(int seconds) {
    return Meta.newBuilder().setVersion(VERSION).setCreatedAt(WireTime.timestamp(now.plusSeconds(seconds - 60))).build();
  }

  private Network network() {
    Network.Builder network = Network.newBuilder().setId(NETWORK).setMeta(meta(0));
    network.getSpecBuilder().setAnnotations(Annotations.newBuilder().setName(NETWORK))
        .getDriverConfigBuilder().setName("overlay").putOptions("encrypted", "");
    network.getDriverStateBuilder().setName("overlay").putOptions("encrypted", "")
        .putOptions("com.docker.network.driver.overlay.vxlanid_list", "5000");
    network.getIpamBuilder().addConfigsBuilder().setSubnet("10.9.0.0/24").setGateway("10.9.0.1");
    return network.build();
  }

  /** @param padding makes its history larger */
  List<Message> service(String id, String padding) {
    ServiceSpec spec = spec(id, "three");
    List<Message> all = new ArrayList<>();
    all.add(Service.newBuilder().setId(id).setMeta(meta(0)).setSpec(spec).setSpecVersion(VERSION).build());
    ServiceVersions versions = ServiceVersions.newBuilder()
        .addFormer(ServiceVersion.newBuilder().setNumber(1).setSpec(spec(id, "one" + padding)))
        .addFormer(ServiceVersion.newBuilder().setNumber(2).setSpec(spec(id, "two"))
            .setUpdate(UpdateStatus.newBuilder().setState(UpdateStatus.UpdateState.PAUSED)))
        .setPresent(ServiceVersion.newBuilder().setNumber(3)).build();
    String kind = ServiceHistory.EXTENSION.getId();
    Resource history = InternalResources.with(kind, id, kind + "." + id, versions, Optional.empty());
    all.add(history.toBuilder().setMeta(meta(0)).build());
    for (int number = 1; number <= 3; number++) {
      Task.Builder task = Task.newBuilder().setId(id + "-" + number).setMeta(meta(number)).setServiceId(id).setSlot(1)
          .setNodeId(NODE).setSpec(spec.getTask()).setSpecVersion(VERSION).setDesiredState(TaskState.SHUTDOWN);
      task.getStatusBuilder().setState(TaskState.FAILED).setTimestamp(meta(number).getCreatedAt());
      all.add(task.build());
    }
    return all;
  }

  private static ServiceSpec spec(String name, String image) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder().setAnnotations(Annotations.newBuilder().setName(name));
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getTaskBuilder().getContainerBuilder().setImage(image);
    spec.getTaskBuilder().getRestartBuilder().setMaxAttempts(2)
        .setCondition(RestartPolicy.RestartCondition.ANY);
    return spec.build();
  }

  List<Message> objects() {
    return objects;
  }

  /** Creates the state directory of a manager, as a restore and a take-over do. */
  public void importInto(Path directory, String address) {
    try (StateDirectory files = StateDirectory.open(directory)) {
      new Restoration(this, address).into(files, now);
    }
  }

  /** No task is added, as the restarts are still counted. */
  public void assertMigrated(ControlGrpc.ControlBlockingStub control) {
    assertThat(control.getCluster(GetClusterRequest.newBuilder().setClusterId(CLUSTER).build()).getCluster().getRootCa()
        .getCaCert()).isEqualTo(certificate);
    assertThat(control.getNode(GetNodeRequest.newBuilder().setNodeId(NODE).build()).getNode().getDescription().getTlsInfo()
        .getTrustRoot()).isEqualTo(certificate);
    assertThat(control.listTasks(ListTasksRequest.getDefaultInstance()).getTasksList())
        .map(task -> task.getRestarts().getCount()).containsExactlyInAnyOrder(0L, 0L, 2L);
    assertThat(control.getNetwork(GetNetworkRequest.newBuilder().setNetworkId(NETWORK).build()).getNetwork().getDriverState()
        .getOptionsMap()).containsEntry(NetworkTraits.ENCRYPTION, NetworkTraits.ESP);
    Resource history = control.getResource(GetResourceRequest.newBuilder().setResourceId(SERVICE).build()).getResource();
    assertThat(InternalResources.read(Optional.of(history), ServiceVersions.getDefaultInstance()).getPresent().getLastGood())
        .isEqualTo(1);
    Resource home = control.getResource(GetResourceRequest.newBuilder().setResourceId(Home.id(VOLUME)).build()).getResource();
    assertThat(Home.of(home).map(Home::nodeId)).contains(NODE);
  }

  @Override
  public String flag() {
    return "--restore";
  }

  @Override
  public BackupContents read() {
    return new BackupContents(BackupManifest.newBuilder().setVersion(VERSION.getIndex()).build(),
        Stream.concat(objects.stream(), stickyService().stream())
            .map(object -> new Stored(Table.of(object), object)).toList());
  }

  @Override
  public Optional<NodeCredentials> credentials(RootCertificates roots, Instant at) {
    return Optional.empty();
  }
}
