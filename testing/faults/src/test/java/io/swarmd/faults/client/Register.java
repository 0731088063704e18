package io.swarmd.faults.client;

import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Annotations;
import io.swarmd.api.Config;
import io.swarmd.api.Meta;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Version;
import io.swarmd.faults.history.Answer;
import io.swarmd.faults.history.ObjectKind;
import io.swarmd.faults.history.ObjectState;
import io.swarmd.faults.history.Request;
import io.swarmd.faults.history.Selection;
import io.swarmd.faults.history.Selection.Half;
import io.swarmd.proto.ReasonTrailer;
import java.nio.channels.ClosedChannelException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reads and writes objects whose value is stored in a label. Thread-safe.
 *
 * <p>An object has the version at which its transaction started (control sheet, 3, 4). This class returns the version at which
 * it was committed, the next one, which watchers receive too.
 */
final class Register {

  static final String NAMES_BEGIN_WITH = "register-";

  private static final String VALUE = "value";
  private static final String HALF = "half";

  private final ObjectCalls calls;
  private final Map<String, String> names;

  /**
   * Uses the objects through one manager.
   *
   * @param names of the objects by id, shared by all clients, because updates must repeat the name
   */
  Register(ManagedChannel channel, Map<String, String> names) {
    this.calls = new ObjectCalls(channel);
    this.names = names;
  }

  static Map<String, String> names() {
    return new ConcurrentHashMap<>();
  }

  Answer ask(Request request) {
    try {
      return asked(request);
    } catch (StatusRuntimeException refused) {
      return refused(refused);
    }
  }

  /** If a call starts just when the manager closes the connection, gRPC reports UNKNOWN. That is not an answer of the manager. */
  static Answer.Refused refused(StatusRuntimeException refusal) {
    Status status = refusal.getStatus();
    Status.Code code = status.getCause() instanceof ClosedChannelException ? Status.Code.UNAVAILABLE : status.getCode();
    return new Answer.Refused(code.name(), Optional.ofNullable(status.getDescription()).orElse(""), ReasonTrailer.read(refusal));
  }

  private Answer asked(Request request) {
    return switch (request) {
      case Request.Create(ObjectKind kind, String value) -> {
        String name = NAMES_BEGIN_WITH + value;
        ObjectState created = seen(calls.create(Specs.of(kind, annotations(name, value))));
        names.put(created.id(), name);
        yield new Answer.Shown(created);
      }
      case Request.Update(ObjectKind kind, String id, long version, String value) ->
          new Answer.Shown(seen(calls.update(id, Version.newBuilder().setIndex(version - 1).build(),
              Specs.of(kind, annotations(names.getOrDefault(id, ""), value)))));
      case Request.Remove(ObjectKind kind, String id) -> {
        calls.remove(kind, id);
        yield new Answer.Removed();
      }
      case Request.Read(ObjectKind kind, String id) -> new Answer.Shown(seen(calls.get(kind, id)));
      case Request.ReadAll(Selection(ObjectKind kind, Optional<Half> half)) -> new Answer.Listed(
          calls.list(kind, NAMES_BEGIN_WITH, half.map(asked -> Map.of(HALF, asked.name())).orElse(Map.of()))
              .stream().map(Register::seen).toList());
    };
  }

  private static Annotations annotations(String name, String value) {
    return Annotations.newBuilder().setName(name).putLabels(VALUE, value).putLabels(HALF, Half.of(value).name())
        .build();
  }

  static ObjectState seen(Message object) {
    return switch (object) {
      case Service service ->
          seen(ObjectKind.SERVICE, service.getId(), service.getMeta(), service.getSpec().getAnnotations());
      case Network network ->
          seen(ObjectKind.NETWORK, network.getId(), network.getMeta(), network.getSpec().getAnnotations());
      case Secret secret ->
          seen(ObjectKind.SECRET, secret.getId(), secret.getMeta(), secret.getSpec().getAnnotations());
      case Config config ->
          seen(ObjectKind.CONFIG, config.getId(), config.getMeta(), config.getSpec().getAnnotations());
      case Node node -> seen(ObjectKind.NODE, node.getId(), node.getMeta(), node.getSpec().getAnnotations());
      default -> throw new IllegalArgumentException("no client asked for " + object);
    };
  }

  private static ObjectState seen(ObjectKind kind, String id, Meta meta, Annotations annotations) {
    return new ObjectState(kind, id, meta.getVersion().getIndex() + 1, annotations.getLabelsOrDefault(VALUE, ""));
  }
}
