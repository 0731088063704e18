package io.swarmd.faults.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.ReplicatedService;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.TaskSpec;
import io.swarmd.faults.history.ObjectKind;

/** Creates the specs of objects. Only their labels ever change. */
final class Specs {

  private static final ByteString DATA = ByteString.copyFromUtf8("data");

  private Specs() {}

  /** Services have no tasks, and nodes always stay managers. */
  static Message of(ObjectKind kind, Annotations annotations) {
    return switch (kind) {
      case SERVICE -> ServiceSpec.newBuilder().setAnnotations(annotations)
          .setTask(TaskSpec.newBuilder().setContainer(ContainerSpec.newBuilder().setImage("hollow:1")))
          .setReplicated(ReplicatedService.newBuilder().setReplicas(0)).build();
      case NETWORK -> NetworkSpec.newBuilder().setAnnotations(annotations).build();
      case SECRET -> SecretSpec.newBuilder().setAnnotations(annotations).setData(DATA).build();
      case CONFIG -> ConfigSpec.newBuilder().setAnnotations(annotations).setData(DATA).build();
      case NODE -> NodeSpec.newBuilder().setAnnotations(annotations).setDesiredRole(NodeRole.MANAGER)
          .setMembership(NodeSpec.Membership.ACCEPTED).build();
    };
  }
}
