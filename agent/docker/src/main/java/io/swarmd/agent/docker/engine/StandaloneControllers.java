package io.swarmd.agent.docker.engine;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.agent.docker.request.TaskLabels;
import io.swarmd.model.schedule.ThirdPartyProgram;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds third-party schedulers and autoscalers among the containers that are not tasks, which managers cannot see. */
final class StandaloneControllers {

  /** Without a filter, the list includes paused and restarting containers. */
  private static final String RUNNING =
      "/containers/json?filters=" + URLEncoder.encode("{\"status\":[\"running\"]}", StandardCharsets.UTF_8);
  private static final Pattern IMAGE_ID = Pattern.compile("(sha256:)?[0-9a-f]{12,64}");
  /** The original ofelia reads labels only with this flag. Without it, it runs the jobs of its own file. */
  private static final Pattern READS_LABELS = Pattern.compile("\\s(--docker|-d)\\b");

  private StandaloneControllers() {}

  /** Empty if the Engine refuses the list, as a proxy may. */
  static List<ThirdPartyProgram> in(Engine engine) {
    try {
      return engine.json(RUNNING).valueStream()
          .filter(container -> !container.path("Labels").has(TaskLabels.TASK_ID))
          .flatMap(container -> program(image(engine, container), container.path("Command").asText()).stream()).toList();
    } catch (EngineRefusal refused) {
      return List.of();
    }
  }

  private static Optional<ThirdPartyProgram> program(String image, String command) {
    if (image.contains("mcuadros/ofelia") && !READS_LABELS.matcher(command).find()) {
      return Optional.empty();
    }
    return ThirdPartyProgram.of(image);
  }

  /** The list has only the image's id once a pull has moved its tag. */
  private static String image(Engine engine, JsonNode container) {
    String listed = container.path("Image").asText();
    if (!IMAGE_ID.matcher(listed).matches()) {
      return listed;
    }
    try {
      return engine.json("/containers/" + container.path("Id").asText() + "/json").path("Config").path("Image").asText();
    } catch (EngineRefusal removed) {
      return listed;
    }
  }
}
