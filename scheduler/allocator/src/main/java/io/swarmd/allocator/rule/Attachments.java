package io.swarmd.allocator.rule;

import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.Service;
import io.swarmd.api.TaskSpec;
import java.util.List;

/** Finds the networks that a service or task needs. */
final class Attachments {

  private Attachments() {}

  /** The networks in the task template, or else those in the service spec, where older clients put them. */
  static List<NetworkAttachmentConfig> wanted(Service service) {
    TaskSpec task = service.getSpec().getTask();
    return task.getNetworksCount() > 0 ? task.getNetworksList() : service.getSpec().getNetworksList();
  }
}
