package io.swarmd.simulation.machine;

import io.swarmd.api.EngineDescription;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NetworkLabels;
import java.util.random.RandomGenerator;

/** The software of a node, which decides whether it supports networks. */
enum MachineKind {
  SWARMD,
  DOCKER_ENGINE,
  /** A release without overlay networks; it may be upgraded. */
  EARLIER_SWARMD;

  /** Most machines are of the same kind, so many clusters have only one. */
  static MachineKind any(RandomGenerator random) {
    return switch (random.nextInt(8)) {
      case 0 -> DOCKER_ENGINE;
      case 1 -> EARLIER_SWARMD;
      default -> SWARMD;
    };
  }

  MachineKind updated() {
    return this == EARLIER_SWARMD ? SWARMD : this;
  }

  /** Adds the labels by which managers recognize the kind of node. */
  void mark(EngineDescription.Builder engine) {
    if (this != SWARMD) {
      engine.removeLabels(NetworkLabels.CARRIES);
    }
    if (this == DOCKER_ENGINE) {
      engine.removeLabels(NetworkCarrier.EXECUTOR_LABEL);
    }
  }
}
