package io.swarmd.raftstore.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.MetadataUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/**
 * The two streams to one follower: entries and heartbeats. When one ends, so does the other, and an ended pair is never used
 * again. A call may fail while it is being started, before the caller has the pair; so the pair stores its end, and its owner
 * checks {@link #alive} after opening.
 */
final class EntryStreams {

  /** Receives replies and the end of the streams, on threads of the transport; must not block. */
  interface Listener {

    void replied(EntryStreams from, AppendEntriesReplyProto reply);

    /** The pair has ended, or can take more. */
    void changed();
  }

  /** Saves one thread switch per write. */
  private static final CallOptions AT_ONCE = CallOptions.DEFAULT.withExecutor(Runnable::run);

  private final Listener listener;
  private volatile boolean dead;
  private volatile boolean answered;
  private volatile Throwable cause;
  private volatile ClientCallStreamObserver<AppendEntriesRequestProto> batches;
  private volatile ClientCallStreamObserver<AppendEntriesRequestProto> heartbeats;

  EntryStreams(Listener listener) {
    this.listener = listener;
  }

  /** Opens both streams; {@link #alive} then shows whether that has worked so far. */
  void open(PeerConnection connection, long acknowledged) {
    Metadata headers = new Metadata();
    headers.put(Sender.ACKNOWLEDGED, Long.toString(acknowledged));
    // Entries follow only after a heartbeat was answered.
    Channel urgent = ClientInterceptors.intercept(connection.urgent(), MetadataUtils.newAttachHeadersInterceptor(headers));
    start(connection.bulk(), Frames.APPEND_ENTRIES, new Replies(true));
    start(urgent, Frames.HEARTBEATS, new Replies(false));
    if (dead) {
      end(cause);
    }
  }

  private void start(Channel channel,
      MethodDescriptor<AppendEntriesRequestProto, AppendEntriesReplyProto> method, Replies replies) {
    try {
      ClientCalls.asyncBidiStreamingCall(channel.newCall(method, AT_ONCE), replies);
    } catch (IllegalStateException cancelled) {
      // The other stream failed in the meantime and ended this one. If the exception were thrown on, it would end the appender,
      // and Ratis counts a peer whose appender it restarts as caught up: a peer never reached would get a vote.
      end(cancelled);
    }
  }

  boolean alive() {
    return !dead;
  }

  /** Whether the follower has answered on this pair. */
  boolean answered() {
    return answered;
  }

  Throwable cause() {
    return cause;
  }

  /** Whether entries sent now leave at once instead of being buffered here. */
  boolean ready() {
    ClientCallStreamObserver<AppendEntriesRequestProto> stream = batches;
    return !dead && stream != null && stream.isReady();
  }

  void send(AppendEntriesRequestProto request) {
    ClientCallStreamObserver<AppendEntriesRequestProto> stream =
        request.getEntriesCount() == 0 ? heartbeats : batches;
    try {
      stream.onNext(request);
    } catch (RuntimeException ended) {
      end(ended);
    }
  }

  /** Ends both streams, once. */
  void end(Throwable why) {
    boolean first = !dead;
    dead = true;
    if (first) {
      cause = why;
    }
    cancel(batches);
    cancel(heartbeats);
    if (first) {
      listener.changed();
    }
  }

  private static void cancel(ClientCallStreamObserver<AppendEntriesRequestProto> stream) {
    if (stream != null) {
      try {
        stream.cancel("the pair of streams has ended", null);
      } catch (RuntimeException over) {
        // It was never started, or has already ended: there is nothing to cancel.
        return;
      }
    }
  }

  private final class Replies
      implements ClientResponseObserver<AppendEntriesRequestProto, AppendEntriesReplyProto> {

    private final boolean ofBatches;

    Replies(boolean ofBatches) {
      this.ofBatches = ofBatches;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<AppendEntriesRequestProto> stream) {
      if (ofBatches) {
        batches = stream;
        stream.setOnReadyHandler(listener::changed);
      } else {
        heartbeats = stream;
      }
    }

    @Override
    public void onNext(AppendEntriesReplyProto reply) {
      answered = true;
      listener.replied(EntryStreams.this, reply);
    }

    @Override
    public void onError(Throwable failure) {
      end(failure);
    }

    @Override
    public void onCompleted() {
      end(new IllegalStateException("the follower ended the stream"));
    }
  }
}
