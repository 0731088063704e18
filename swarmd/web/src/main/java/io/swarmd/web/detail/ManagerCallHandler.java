package io.swarmd.web.detail;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.StatusRuntimeException;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import java.util.function.Function;

/** Responds with JSON from a manager. If the manager rejects the call, the client gets its error message. */
public record ManagerCallHandler(Function<Call, ObjectNode> answer) implements Routes.Handler {

  @Override
  public Reply answer(Call call) {
    try {
      return Reply.ok(answer.apply(call));
    } catch (StatusRuntimeException refused) {
      String text = refused.getStatus().getDescription();
      throw new Failure(Failure.of(refused).status(),
          text == null ? "the manager returned " + refused.getStatus().getCode() : text);
    }
  }
}
