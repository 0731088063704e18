package io.swarmd.swarmd.replica;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Config;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Object;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.Volume;
import io.swarmd.api.v1.DescribeReplicaRequest;
import io.swarmd.api.v1.DescribeReplicaResponse;
import io.swarmd.api.v1.ReadObjectsPart;
import io.swarmd.api.v1.ReadObjectsRequest;
import io.swarmd.api.v1.ReplicaGrpc;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.Rights;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.visibility.VisibleFields;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.access.VisibleObjects;
import io.swarmd.store.entry.ReplicatedState;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes and returns this manager's own copy of the state, without asking other managers. Any thread may call. */
public final class ReplicaService extends ReplicaGrpc.ReplicaImplBase {

  private final Supplier<ReplicatedState> states;
  private final Supplier<Optional<Long>> leading;
  private final StoredPolicy policy = new StoredPolicy();

  /**
   * @param states returns the current committed state
   * @param leading the term in which this manager leads
   */
  public ReplicaService(Supplier<ReplicatedState> states, Supplier<Optional<Long>> leading) {
    this.states = states;
    this.leading = leading;
  }

  @Override
  public void describeReplica(DescribeReplicaRequest request, StreamObserver<DescribeReplicaResponse> observer) {
    ReplicatedState state = states.get();
    StoreView objects = state.objects();
    DescribeReplicaResponse.Builder answer = DescribeReplicaResponse.newBuilder()
        .setVersion(objects.version())
        .setEntriesDigest(state.digest().toString())
        .setObjects(Table.ALL.stream().mapToLong(table -> objects.all(table).size()).sum())
        .setLeadingTerm(leading.get().orElse(0L));
    if (request.getWithObjects()) {
      answer.setObjectsDigest(ObjectsDigest.of(objects));
    }
    observer.onNext(answer.build());
    observer.onCompleted();
  }

  /** Parts are built as fast as the client reads them. */
  @Override
  public void readObjects(ReadObjectsRequest request, StreamObserver<ReadObjectsPart> observer) {
    Optional<String> unknown = request.getKindsList().stream().filter(kind -> !ShownObjects.KINDS.containsKey(kind)).findFirst();
    if (unknown.isPresent()) {
      observer.onError(Status.INVALID_ARGUMENT.withDescription("kinds: " + VisibleText.value(unknown.get())
          + " is not one of " + String.join(", ", ShownObjects.KINDS.keySet())).asRuntimeException());
      return;
    }
    ServerCallStreamObserver<ReadObjectsPart> client = (ServerCallStreamObserver<ReadObjectsPart>) observer;
    StoreView view = states.get().objects();
    ShownObjects parts = new ShownObjects(view, policy.rightsOf(CallingUser.current(), view), request);
    client.setOnReadyHandler(() -> {
      while (client.isReady() && parts.hasNext()) {
        client.onNext(parts.next());
        if (!parts.hasNext()) {
          client.onCompleted();
        }
      }
    });
  }

  /**
   * SHA-256 of all objects, ordered by table and id. Unlike the digest of the log entries it is computed from the objects in
   * memory, so it also detects a copy that applied the same entries and was corrupted later.
   */
  private static final class ObjectsDigest {

    private ObjectsDigest() {}

    /** In hexadecimal. */
    static String of(StoreView view) {
      MessageDigest digest = Sha256.newDigest();
      CodedOutputStream out =
          CodedOutputStream.newInstance(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
      out.useDeterministicSerialization(); // maps have no defined order
      try {
        for (Table<?> table : Table.ALL) {
          out.writeInt32NoTag(view.all(table).size());
          for (Message object : view.all(table)) {
            out.writeMessageNoTag(object);
          }
        }
        out.flush();
      } catch (IOException impossible) {
        throw new UncheckedIOException("writing to a digest cannot fail", impossible);
      }
      return HexFormat.of().formatHex(digest.digest());
    }
  }

  /** The objects of one state in several parts, with only their visible fields. There is always at least one part. */
  private static final class ShownObjects implements Iterator<ReadObjectsPart> {

    /** By the names used in watch requests. */
    static final Map<String, Table<?>> KINDS = Stream.of(
        Table.NODE, Table.SERVICE, Table.TASK, Table.NETWORK, Table.SECRET, Table.CONFIG, Table.VOLUME)
        .collect(Collectors.toMap(Table::name, table -> table, (one, other) -> one, TreeMap::new));

    private static final int IN_ONE_PART = 100;

    private final long version;
    private final Iterator<? extends Message> objects;
    private boolean begun;

    ShownObjects(StoreView view, Rights rights, ReadObjectsRequest request) {
      version = view.version();
      VisibleObjects visible = new VisibleObjects(view, rights);
      Stream<Message> asked = Stream.concat(view.get(Table.RESOURCE, Policy.ID).filter(any -> request.getWithPolicy()).stream(),
          request.getKindsList().stream().distinct().flatMap(kind -> present(KINDS.get(kind), view)));
      objects = asked.flatMap(object -> visible.shown(object).stream()).iterator();
    }

    private static <T extends Message> Stream<T> present(Table<T> table, StoreView view) {
      return view.all(table).stream().filter(object -> !table.isFormer(object));
    }

    @Override
    public boolean hasNext() {
      return !begun || objects.hasNext();
    }

    @Override
    public ReadObjectsPart next() {
      begun = true;
      ReadObjectsPart.Builder part = ReadObjectsPart.newBuilder().setVersion(version);
      while (objects.hasNext() && part.getObjectsCount() < IN_ONE_PART) {
        part.addObjects(shown(objects.next()));
      }
      return part.build();
    }

    private static Object shown(Message message) {
      Object.Builder object = Object.newBuilder();
      return switch (VisibleFields.of(message)) {
        case Node node -> object.setNode(node).build();
        case Service service -> object.setService(ResolvedImages.forClients(service)).build();
        case Task task -> object.setTask(task).build();
        case Network network -> object.setNetwork(network).build();
        case Secret secret -> object.setSecret(secret).build();
        case Config config -> object.setConfig(config.toBuilder()
            .setSpec(config.getSpec().toBuilder().clearData())).build();
        case Volume volume -> object.setVolume(volume).build();
        case Resource resource -> object.setResource(resource).build();
        default -> throw new IllegalArgumentException(message.getDescriptorForType().getName() + " is not shown");
      };
    }
  }
}
