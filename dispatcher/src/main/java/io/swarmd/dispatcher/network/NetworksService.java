package io.swarmd.dispatcher.network;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.BindableService;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.NetworksGrpc;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.api.v1.WatchNetworksRequest;
import io.swarmd.dispatcher.service.GrpcOutlet;
import io.swarmd.identity.Caller;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.Executor;

/**
 * The Networks service, which every manager offers. The node is the {@link Caller} in the context, which was authorised before.
 */
public final class NetworksService implements BindableService, NetworksGrpc.AsyncService {

  private final NetworkFeed feed;
  private final Executor encoding;

  /** @param encoding encodes and sends messages, in order for each stream */
  public NetworksService(NetworkFeed feed, Executor encoding) {
    this.feed = feed;
    this.encoding = encoding;
  }

  /** The same as the generated code, except for the encoding of messages. */
  @Override
  public ServerServiceDefinition bindService() {
    MethodDescriptor<WatchNetworksRequest, NetworksMessage> method = NetworksGrpc.getWatchNetworksMethod().toBuilder()
        .setResponseMarshaller(new SharedEncoding()).build();
    return ServerServiceDefinition.builder(ServiceDescriptor.newBuilder(NetworksGrpc.SERVICE_NAME)
            .setSchemaDescriptor(NetworksGrpc.getServiceDescriptor().getSchemaDescriptor()).addMethod(method).build())
        .addMethod(method, ServerCalls.asyncServerStreamingCall(this::watchNetworks)).build();
  }

  @Override
  public void watchNetworks(WatchNetworksRequest request, StreamObserver<NetworksMessage> responses) {
    String nodeId = Caller.current().nodeId();
    GrpcOutlet.open(responses, encoding, outlet -> feed.watch(nodeId, request, outlet));
  }

  /**
   * Encodes a message only once if several nodes receive the same one. That helps when many nodes return at the same time, for
   * example after the restart of a manager: most of their messages are large and equal.
   */
  private static final class SharedEncoding implements Marshaller<NetworksMessage> {

    /** The number of cached messages. None is much larger than the limit in {@link NetworkLimits}. */
    private static final int CACHE_SIZE = 16;
    /** Smaller messages are encoded faster than they are found in the cache. */
    private static final int MIN_CACHED_BYTES = 4 << 10;

    /** Weak, as it only helps during a burst, and would then keep megabytes of outdated items. */
    private WeakReference<SequencedMap<NetworksMessage, byte[]>> cache = new WeakReference<>(null);

    /** Encoded bytes of a known length, which the transport can ask for. */
    private static final class Encoded extends ByteArrayInputStream implements KnownLength {
      Encoded(byte[] bytes) {
        super(bytes);
      }
    }

    @Override
    public InputStream stream(NetworksMessage message) {
      return new Encoded(message.getSerializedSize() < MIN_CACHED_BYTES ? message.toByteArray() : shared(message));
    }

    /** Synchronized, so that concurrent callers wait for the first one instead of encoding the same message again. */
    private synchronized byte[] shared(NetworksMessage message) {
      SequencedMap<NetworksMessage, byte[]> latest = cache.get();
      if (latest == null) {
        latest = new LinkedHashMap<>(CACHE_SIZE, 0.75f, true);
        cache = new WeakReference<>(latest);
      }
      byte[] bytes = latest.computeIfAbsent(message, NetworksMessage::toByteArray);
      if (latest.size() > CACHE_SIZE) {
        latest.pollFirstEntry();
      }
      return bytes;
    }

    @Override
    public NetworksMessage parse(InputStream bytes) {
      try {
        return NetworksMessage.parseFrom(bytes);
      } catch (InvalidProtocolBufferException invalid) {
        throw Status.INTERNAL.withDescription("not a message about networks").withCause(invalid).asRuntimeException();
      } catch (IOException broken) {
        throw new UncheckedIOException(broken);
      }
    }
  }
}
