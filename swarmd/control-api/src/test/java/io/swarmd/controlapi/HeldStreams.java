package io.swarmd.controlapi;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.LogsGrpc;
import io.swarmd.api.SubscribeLogsMessage;
import io.swarmd.api.SubscribeLogsRequest;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.ToTask;
import java.util.ArrayList;
import java.util.List;

/** A fake of the log and connection services that keeps calls open and records requests. */
final class HeldStreams {

  final List<Message> received = new ArrayList<>();
  int cancelled;

  BindableService logs() {
    return new LogsGrpc.LogsImplBase() {
      @Override
      public void subscribeLogs(SubscribeLogsRequest request, StreamObserver<SubscribeLogsMessage> answers) {
        received.add(request);
        ((ServerCallStreamObserver<?>) answers).setOnCancelHandler(() -> cancelled++);
      }
    };
  }

  BindableService connections() {
    return new TaskConnectionsGrpc.TaskConnectionsImplBase() {
      @Override
      public StreamObserver<ToTask> connect(StreamObserver<FromTask> answers) {
        ((ServerCallStreamObserver<?>) answers).setOnCancelHandler(() -> cancelled++);
        return new Responses<>(received);
      }
    };
  }

  /** The messages received on a stream so far. */
  static final class Responses<T extends Message> implements StreamObserver<T> {

    final List<? super T> messages;
    /** Empty while the stream is open. */
    String end = "";

    Responses(List<? super T> messages) {
      this.messages = messages;
    }

    @Override
    public void onNext(T message) {
      messages.add(message);
    }

    @Override
    public void onError(Throwable failure) {
      end = failure.getMessage();
    }

    @Override
    public void onCompleted() {
      end = "OK";
    }
  }
}
