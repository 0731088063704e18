package io.swarmd.web;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.LogMessage;
import io.swarmd.api.LogStream;
import io.swarmd.api.LogsGrpc;
import io.swarmd.api.SubscribeLogsMessage;
import io.swarmd.api.SubscribeLogsRequest;
import java.util.List;

/** Serves a few log lines of one task. The last one would run a script if the page treated text as HTML. */
final class FakeLogs extends LogsGrpc.LogsImplBase {

  static final List<String> LINES =
      List.of("listening on port 80\n", "\u001b[32mGET\u001b[0m /cart 200\n", "<img src=x onerror=alert(1)>\n");

  @Override
  public void subscribeLogs(SubscribeLogsRequest request, StreamObserver<SubscribeLogsMessage> client) {
    SubscribeLogsMessage.Builder message = SubscribeLogsMessage.newBuilder();
    String task = request.getPast().getSearch().getTaskId();
    for (int number = 0; number < LINES.size(); number++) {
      LogMessage.Builder line = message.addMessagesBuilder().setData(ByteString.copyFromUtf8(LINES.get(number)))
          .setTimestamp(Timestamp.newBuilder().setSeconds(1_800_000_000L + number))
          .setStream(number < 2 ? LogStream.LOG_STREAM_STDOUT : LogStream.LOG_STREAM_STDERR);
      line.getContextBuilder().setTaskId(task.isEmpty() ? "task0x1" : task).setTaskName("shop_web.1");
    }
    client.onNext(message.build());
    if (!request.getOptions().getFollow()) {
      client.onCompleted();
    }
  }
}
