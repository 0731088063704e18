package io.swarmd.web;

import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.GetNodeRequest;
import io.swarmd.api.GetNodeResponse;
import io.swarmd.api.GetResourceRequest;
import io.swarmd.api.GetResourceResponse;
import io.swarmd.api.GetServiceRequest;
import io.swarmd.api.GetServiceResponse;
import io.swarmd.api.GetTaskRequest;
import io.swarmd.api.GetTaskResponse;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.ListNetworksResponse;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListNodesResponse;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListServicesResponse;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Object;
import io.swarmd.api.RaftMemberStatus.Reachability;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateNodeResponse;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateServiceResponse;
import io.swarmd.api.Version;
import io.swarmd.api.Volume;
import io.swarmd.api.WatchActionKind;
import io.swarmd.api.WatchGrpc;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.WatchRequest;
import io.swarmd.api.v1.ReadObjectsPart;
import io.swarmd.api.v1.ReadObjectsRequest;
import io.swarmd.api.v1.ReplicaGrpc;
import io.swarmd.model.access.Policy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A fake manager with objects that tests define. It sends changes to its watchers. */
public final class FakeManager implements AutoCloseable {

  private final Server server;
  private final ManagedChannel channel;
  private final Map<String, Object> objects = new LinkedHashMap<>();
  private final List<WatchMessage> past = new ArrayList<>();
  private final List<StreamObserver<WatchMessage>> watches = new ArrayList<>();
  private final List<StreamObserver<WatchMessage>> policyWatches = new ArrayList<>();
  private final List<UpdateServiceRequest> serviceUpdates = new ArrayList<>();
  private final FakeResponses responses = new FakeResponses();
  private String leader = "m1";
  private boolean disconnected;
  private int reads;

  public FakeManager() throws IOException {
    String name = InProcessServerBuilder.generateName();
    server = InProcessServerBuilder.forName(name).addService(new Copy()).addService(new Watches()).addService(new Control())
        .addService(new FakeWaiting()).addService(new FakeLogs()).addService(new FakeUsage())
        .addService(new FakeLocalVolumes()).addServices(responses.services()).build().start();
    channel = InProcessChannelBuilder.forName(name).build();
  }

  /** Returns the channel to this manager; empty while it is stopped. */
  public synchronized Optional<Channel> channel() {
    return disconnected ? Optional.empty() : Optional.of(channel);
  }

  /** Adds or replaces objects by id, in one message to all watchers. */
  public void put(Message... changed) {
    put(Arrays.asList(changed));
  }

  public synchronized void put(List<? extends Message> changed) {
    WatchMessage.Builder message = WatchMessage.newBuilder();
    for (Message one : changed) {
      Object object = wrapped(one);
      boolean isNew = objects.put(id(object), object) == null;
      message.addEventsBuilder().setObject(object)
          .setAction(isNew ? WatchActionKind.WATCH_ACTION_CREATE : WatchActionKind.WATCH_ACTION_UPDATE);
    }
    sendToWatchers(message);
  }

  public synchronized void remove(String id) {
    WatchMessage.Builder message = WatchMessage.newBuilder();
    message.addEventsBuilder().setObject(objects.remove(id)).setAction(WatchActionKind.WATCH_ACTION_REMOVE);
    sendToWatchers(message);
  }

  private void sendToWatchers(WatchMessage.Builder message) {
    past.add(message.setVersion(Version.newBuilder().setIndex(past.size() + 1L)).build());
    watches.forEach(watch -> watch.onNext(past.getLast()));
  }

  /** Sets the response of its type: for statuses, events, usage history, routes, backups, or all plans. */
  public synchronized void respond(Message response) {
    responses.set(response);
    sendToWatchers(WatchMessage.newBuilder());
  }

  /** The requests of this type that those calls and the audit log have received. */
  public <T> List<T> requests(Class<T> type) {
    return responses.requests().stream().filter(type::isInstance).map(type::cast).toList();
  }

  public synchronized void lead(String nodeId) {
    leader = nodeId;
  }

  /** Ends all watches, and refuses connections until {@link #reconnect}. */
  public synchronized void disconnect() {
    disconnected = true;
    watches.forEach(watch -> watch.onError(Status.UNAVAILABLE.withDescription("it stops").asRuntimeException()));
    watches.clear();
    policyWatches.clear();
  }

  public synchronized void reconnect() {
    disconnected = false;
  }

  public synchronized List<UpdateServiceRequest> serviceUpdates() {
    return List.copyOf(serviceUpdates);
  }

  synchronized int watches() {
    return watches.size() - policyWatches.size();
  }

  synchronized int reads() {
    return reads;
  }

  private static Object wrapped(Message message) {
    return switch (message) {
      case Node node -> Object.newBuilder().setNode(node).build();
      case Service service -> Object.newBuilder().setService(service).build();
      case Task task -> Object.newBuilder().setTask(task).build();
      case Network network -> Object.newBuilder().setNetwork(network).build();
      case Secret secret -> Object.newBuilder().setSecret(secret).build();
      case Volume volume -> Object.newBuilder().setVolume(volume).build();
      case Resource resource -> Object.newBuilder().setResource(resource).build();
      default -> throw new IllegalArgumentException(message.getClass().getName());
    };
  }

  private static String id(Object object) {
    return switch (object.getObjectCase()) {
      case NODE -> object.getNode().getId();
      case SERVICE -> object.getService().getId();
      case TASK -> object.getTask().getId();
      case NETWORK -> object.getNetwork().getId();
      case VOLUME -> object.getVolume().getId();
      case RESOURCE -> object.getResource().getId();
      default -> object.getSecret().getId();
    };
  }

  private final class Copy extends ReplicaGrpc.ReplicaImplBase {
    @Override
    public void readObjects(ReadObjectsRequest request, StreamObserver<ReadObjectsPart> client) {
      synchronized (FakeManager.this) {
        if (request.getWithPolicy()) {
          client.onNext(ReadObjectsPart.newBuilder().setVersion(past.size())
              .addAllObjects(objects.values().stream().filter(Object::hasResource).toList()).build());
          client.onCompleted();
          return;
        }
        reads++;
        client.onNext(ReadObjectsPart.newBuilder().setVersion(past.size()).addAllObjects(objects.values()).build());
        client.onCompleted();
      }
    }
  }

  private final class Watches extends WatchGrpc.WatchImplBase {
    @Override
    public void watch(WatchRequest request, StreamObserver<WatchMessage> client) {
      synchronized (FakeManager.this) {
        if (disconnected) { // the caller got its channel just before
          client.onError(Status.UNAVAILABLE.withDescription("it stops").asRuntimeException());
          return;
        }
        client.onNext(WatchMessage.getDefaultInstance());
        past.stream().skip(request.getResumeFrom().getIndex()).forEach(client::onNext);
        ((ServerCallStreamObserver<WatchMessage>) client).setOnCancelHandler(() -> {
          synchronized (FakeManager.this) {
            watches.remove(client);
            policyWatches.remove(client);
          }
        });
        watches.add(client);
        if (request.getEntries(0).getKind().equals(Policy.ID)) {
          policyWatches.add(client);
        }
      }
    }
  }

  private final class Control extends ControlGrpc.ControlImplBase {
    @Override
    public void listNodes(ListNodesRequest request, StreamObserver<ListNodesResponse> client) {
      ListNodesResponse.Builder answer = ListNodesResponse.newBuilder();
      synchronized (FakeManager.this) {
        objects.values().stream().filter(Object::hasNode).map(Object::getNode)
            .filter(node -> node.getRole() == NodeRole.MANAGER).forEach(node -> {
              Node.Builder shown = answer.addNodesBuilder().mergeFrom(node);
              shown.getManagerStatusBuilder().setLeader(node.getId().equals(leader)).setReachability(Reachability.REACHABLE);
            });
      }
      client.onNext(answer.build());
      client.onCompleted();
    }

    @Override
    public void getNode(GetNodeRequest request, StreamObserver<GetNodeResponse> client) {
      synchronized (FakeManager.this) {
        Object found = objects.get(request.getNodeId());
        if (found == null) {
          client.onError(Status.NOT_FOUND.withDescription("node " + request.getNodeId() + " not found").asRuntimeException());
          return;
        }
        client.onNext(GetNodeResponse.newBuilder().setNode(found.getNode()).build());
        client.onCompleted();
      }
    }

    @Override
    public void getService(GetServiceRequest request, StreamObserver<GetServiceResponse> client) {
      synchronized (FakeManager.this) {
        client.onNext(GetServiceResponse.newBuilder().setService(objects.get(request.getServiceId()).getService()).build());
        client.onCompleted();
      }
    }

    @Override
    public void getTask(GetTaskRequest request, StreamObserver<GetTaskResponse> client) {
      synchronized (FakeManager.this) {
        if (!objects.containsKey(request.getTaskId())) {
          client.onError(Status.NOT_FOUND.asRuntimeException());
          return;
        }
        client.onNext(GetTaskResponse.newBuilder().setTask(objects.get(request.getTaskId()).getTask()).build());
        client.onCompleted();
      }
    }

    /** Logs are found by name. */
    @Override
    public void listServices(ListServicesRequest request, StreamObserver<ListServicesResponse> client) {
      client.onNext(ListServicesResponse.getDefaultInstance());
      client.onCompleted();
    }

    /** No service has a stored history. */
    @Override
    public void getResource(GetResourceRequest request, StreamObserver<GetResourceResponse> client) {
      client.onError(Status.NOT_FOUND.asRuntimeException());
    }

    @Override
    public void listNetworks(ListNetworksRequest request, StreamObserver<ListNetworksResponse> client) {
      client.onNext(ListNetworksResponse.getDefaultInstance());
      client.onCompleted();
    }

    @Override
    public void updateService(UpdateServiceRequest request, StreamObserver<UpdateServiceResponse> client) {
      synchronized (FakeManager.this) {
        serviceUpdates.add(request);
      }
      client.onNext(UpdateServiceResponse.getDefaultInstance());
      client.onCompleted();
    }

    @Override
    public void updateNode(UpdateNodeRequest request, StreamObserver<UpdateNodeResponse> client) {
      synchronized (FakeManager.this) {
        put(objects.get(request.getNodeId()).getNode().toBuilder().setSpec(request.getSpec()).build());
      }
      client.onNext(UpdateNodeResponse.getDefaultInstance());
      client.onCompleted();
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.shutdownNow();
  }
}
