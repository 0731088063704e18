package io.swarmd.model.schedule;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Service;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.service.ServiceOption;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The programs whose labels managers follow, unless the program runs itself: as a service, or in a standalone container. */
public enum ThirdPartyProgram {
  CRONJOB("swarm-cronjob"),
  OFELIA("ofelia"),
  AUTOSCALER("docker-swarm-autoscaler");

  /** The engine label in which a node lists those that run in its standalone containers. */
  public static final String LABEL = "swarmd.controllers";

  private final String imageName;

  ThirdPartyProgram(String imageName) {
    this.imageName = imageName;
  }

  /** The program in an image. */
  public static Optional<ThirdPartyProgram> of(String image) {
    return Stream.of(values()).filter(program -> program.isIn(image)).findFirst();
  }

  /** The value of {@link #LABEL}. */
  public static String label(Collection<ThirdPartyProgram> programs) {
    return programs.stream().map(program -> program.imageName).distinct().sorted().collect(Collectors.joining(","));
  }

  /** Called on every service change, so most names are not parsed. */
  boolean isIn(String image) {
    return image.contains(imageName) && ImageName.of(image).path().endsWith("/" + imageName);
  }

  /** Whether the service has tasks of this program. */
  public boolean runsAs(Service service) {
    boolean runs = !service.getSpec().hasReplicated() || service.getSpec().getReplicated().getReplicas() > 0;
    return runs && isIn(service.getSpec().getTask().getContainer().getImage()) && !ServiceOption.STOPPED.isOn(service.getSpec());
  }

  /** Whether the node has a standalone container of this program. The last report of a node that is down does not count. */
  public boolean runsOn(Node node) {
    String reported = node.getDescription().getEngine().getLabelsOrDefault(LABEL, "");
    return !reported.isEmpty() && node.getStatus().getState() != NodeStatus.State.DOWN
        && List.of(reported.split(",")).contains(imageName);
  }
}
