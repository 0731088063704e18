package io.swarmd.stacks.plan;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.RevisionContent;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.stack.RevisionContents;
import io.swarmd.stacks.revision.StackView;

/** Rejects a stack whose services do not fit into a revision. */
final class RevisionSize {

  private RevisionSize() {}

  static void check(StackView stack) {
    RevisionContent.Builder content = RevisionContent.newBuilder();
    stack.currentSpecs().forEach((name, spec) -> {
      requireAtMostLimit(spec.getSerializedSize(), "the spec of " + name + " has");
      content.addServicesBuilder().setSpec(spec);
    });
    RevisionContent stored = RevisionContents.toStored(content.build());
    if (!stored.getCompressedServices().isEmpty()) {
      requireAtMostLimit(RevisionContents.size(stored), "even compressed, the specs of stack " + stack.name() + " have");
    }
  }

  private static void requireAtMostLimit(int bytes, String subject) {
    if (bytes > RevisionContents.MAX_BYTES) {
      throw tooLarge(subject + " " + Amounts.bytes(bytes) + ", and a revision holds " + Amounts.bytes(RevisionContents.MAX_BYTES)
          + ": move large values into configs");
    }
  }

  private static StatusRuntimeException tooLarge(String why) {
    return Refusal.of(Status.RESOURCE_EXHAUSTED, ReasonCode.TOO_LARGE, "services: " + why);
  }
}
