package io.swarmd.swarmd.secret;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.google.protobuf.ByteString;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Secret;
import io.swarmd.api.Task;
import io.swarmd.api.v1.EngineCall;
import io.swarmd.dispatcher.secret.ProvidedSecret;
import io.swarmd.images.HttpMessages;
import io.swarmd.model.engine.RequestHead;
import io.swarmd.model.task.TaskName;
import io.swarmd.model.text.VisibleText;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The one call that Docker makes to a secret driver. */
final class DriverProtocol {

  private static final JsonMapper JSON = JsonMapper.builder().enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
      .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();
  private static final int OK = 200;
  private static final int LONGEST_ERROR = 300;

  /** Go reads the names of fields in any case. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Answer(byte[] value, String err, boolean doNotReuse) {}

  private DriverProtocol() {}

  /** The whole HTTP request. */
  static byte[] request(Secret secret, Task task) {
    ByteString body = ByteString.copyFromUtf8(body(secret, task) + "\n");
    EngineCall.Builder call = EngineCall.newBuilder().setMethod("POST").setTarget("/SecretProvider.GetSecret");
    call.addHeadersBuilder().setName("Host").setValue("plugin.moby.localhost");
    call.addHeadersBuilder().setName("Accept").setValue("application/vnd.docker.plugins.v1.2+json");
    call.addHeadersBuilder().setName("Content-Length").setValue(Integer.toString(body.size()));
    return ByteString.copyFrom(RequestHead.of(call.build())).concat(body).toByteArray();
  }

  private static ObjectNode body(Secret secret, Task task) {
    ObjectNode body = JSON.createObjectNode().put("SecretName", secret.getSpec().getAnnotations().getName())
        .putPOJO("SecretLabels", new TreeMap<>(secret.getSpec().getAnnotations().getLabelsMap()))
        .put("ServiceHostname", task.getSpec().getContainer().getHostname())
        .put("ServiceName", task.getServiceAnnotations().getName()).put("ServiceID", task.getServiceId())
        .putPOJO("ServiceLabels", new TreeMap<>(task.getServiceAnnotations().getLabelsMap()))
        .put("TaskID", task.getId()).put("TaskName", TaskName.of(task))
        .put("TaskImage", task.getSpec().getContainer().getImage());
    if (task.getEndpoint().hasSpec()) {
      ObjectNode endpoint = body.putObject("ServiceEndpointSpec").put("Mode", task.getEndpoint().getSpec().getModeValue());
      for (PortConfig port : task.getEndpoint().getSpec().getPortsList()) {
        withoutEmpty(endpoint.withArray("Ports").addObject().put("Name", port.getName()).put("Protocol", port.getProtocolValue())
            .put("TargetPort", port.getTargetPort()).put("PublishedPort", port.getPublishedPort())
            .put("PublishMode", port.getPublishModeValue()));
      }
      withoutEmpty(endpoint);
    }
    return withoutEmpty(body.put("NodeID", task.getNodeId()));
  }

  /** As Go's {@code omitempty}. */
  private static ObjectNode withoutEmpty(ObjectNode object) {
    object.properties().removeIf(field -> List.of("\"\"", "0").contains(field.getValue().toString())
        || (field.getValue() instanceof POJONode labels && Map.of().equals(labels.getPojo())));
    return object;
  }

  /**
   * Reads the response.
   *
   * @throws IOException with a text for users, which repeats nothing that may be the value
   */
  static ProvidedSecret answer(InputStream input) throws IOException {
    HttpMessages.Message response = HttpMessages.responses(input).next()
        .orElseThrow(() -> new IOException("it hung up without an answer"));
    Optional<Answer> answer = parse(response.body().array());
    Optional<String> error = answer.map(Answer::err).filter(text -> !text.isBlank()).map(String::strip);
    if (error.isPresent()) {
      throw new IOException(VisibleText.message(error.get().substring(0, Math.min(error.get().length(), LONGEST_ERROR))));
    }
    if (response.status() != OK) {
      throw new IOException("it answered with status " + response.status());
    }
    return answer.map(given -> new ProvidedSecret(
            given.value() == null ? ByteString.EMPTY : ByteString.copyFrom(given.value()), given.doNotReuse()))
        .orElseThrow(() -> new IOException("its answer is no JSON object with a Value in base64"));
  }

  private static Optional<Answer> parse(byte[] body) {
    try {
      return Optional.ofNullable(JSON.readValue(body, Answer.class));
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }
}
