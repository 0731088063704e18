package io.swarmd.agent.docker.image;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.model.AuthConfig;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineInfo;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.engine.PullFailure;
import io.swarmd.agent.docker.request.ImageReference;
import io.swarmd.agent.docker.request.TaskContainer;
import io.swarmd.api.v1.RegistryAnswer;
import io.swarmd.api.v1.RegistryQuery;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;

/** Resolves an image's registry digest through the Engine, with the credentials a pull would use. */
public final class RegistryLookup {

  /** Docker's switch for nodes that use a local image without asking the registry. */
  public static final boolean OFFLINE_PREFERRED = "1".equals(System.getenv("DOCKER_SERVICE_PREFER_OFFLINE_IMAGE"));

  private static final ObjectMapper JSON = new ObjectMapper();

  private final Engine engine;

  RegistryLookup(Engine engine) {
    this.engine = engine;
  }

  RegistryAnswer lookup(RegistryQuery query) {
    if (OFFLINE_PREFERRED || EngineInfo.isPodman(engine)) {
      return RegistryAnswer.getDefaultInstance();
    }
    RegistryAnswer.Builder answer = RegistryAnswer.newBuilder();
    try {
      RegistryLogins.tryEach(ImageReference.parse(query.getReference()), TaskContainer.logins(query.getRegistryAuth()),
          login -> answer.setDigest(digest(query.getReference(), login)));
    } catch (EngineRefusal refused) {
      PullFailure failure = PullFailure.of(refused);
      answer.setError(failure.text()).setReason(failure.kind().name());
    }
    return answer.build();
  }

  private String digest(String reference, AuthConfig login) {
    String header = Base64.getUrlEncoder().encodeToString(JSON.valueToTree(login).toString().getBytes(StandardCharsets.UTF_8));
    return engine.json("/distribution/" + reference + "/json", Map.of("X-Registry-Auth", header))
        .at("/Descriptor/digest").asText();
  }
}
