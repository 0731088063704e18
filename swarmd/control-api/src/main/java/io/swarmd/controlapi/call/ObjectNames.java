package io.swarmd.controlapi.call;

import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.node.NodeName;

/** How error messages refer to objects: by name, or by id if there is no name. */
public final class ObjectNames {

  private ObjectNames() {}

  public static String of(Node node) {
    String given = node.getSpec().getAnnotations().getName();
    return given.isEmpty() ? NodeName.of(node) : given;
  }

  public static String of(Service service) {
    return orId(service.getSpec().getAnnotations().getName(), service.getId());
  }

  public static String of(Network network) {
    return orId(network.getSpec().getAnnotations().getName(), network.getId());
  }

  /** Returns the name with the slot: {@code web.1}. */
  public static String of(Task task) {
    String service = task.getServiceAnnotations().getName();
    return service.isEmpty() ? task.getId()
        : service + "." + (task.getSlot() == 0 ? task.getNodeId() : Long.toUnsignedString(task.getSlot()));
  }

  private static String orId(String name, String id) {
    return name.isEmpty() ? id : name;
  }
}
