package io.swarmd.swarmd.secret;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.google.protobuf.ByteString;
import io.swarmd.agent.docker.plugin.PluginCall;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Secret;
import io.swarmd.api.Task;
import io.swarmd.dispatcher.secret.ProvidedSecret;
import io.swarmd.model.task.TaskName;
import io.swarmd.model.text.VisibleText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The one call that Docker makes to a secret driver. */
final class DriverProtocol {

  private static final JsonMapper JSON = JsonMapper.builder().enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
      .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();
  private static final int OK = 200;
  private static final int MAX_ERROR_LENGTH = 300;

  /** Go matches field names case-insensitively. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record DriverResponse(byte[] value, String err, boolean doNotReuse) {}

  private DriverProtocol() {}

  /** @throws IOException with a message for users that never contains the secret's value */
  static ProvidedSecret fetch(Path socket, Secret secret, Task task) throws IOException {
    return toSecret(PluginCall.send(socket, "SecretProvider.GetSecret", body(secret, task).toString()));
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

  private static ProvidedSecret toSecret(PluginCall.Response response) throws IOException {
    Optional<DriverResponse> answer = parse(response.body().toByteArray());
    Optional<String> error = answer.map(DriverResponse::err).filter(text -> !text.isBlank()).map(String::strip);
    if (error.isPresent()) {
      throw new IOException(VisibleText.message(error.get().substring(0, Math.min(error.get().length(), MAX_ERROR_LENGTH))));
    }
    if (response.status() != OK) {
      throw new IOException("it responded with status " + response.status());
    }
    return answer.map(given -> new ProvidedSecret(
            given.value() == null ? ByteString.EMPTY : ByteString.copyFrom(given.value()), given.doNotReuse()))
        .orElseThrow(() -> new IOException("its response is not a JSON object with a Value in base64"));
  }

  private static Optional<DriverResponse> parse(byte[] body) {
    try {
      return Optional.ofNullable(JSON.readValue(body, DriverResponse.class));
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }
}
