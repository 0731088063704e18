package io.swarmd.controlapi.forward;

import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.RepetitionProto;

/** When a call may be sent again, as its method declares (docs/reference/identity/certificates.md, 7.6). Pure. */
enum Repeatability {

  /** A read, or a write whose repetition changes nothing. The others are those of {@link io.swarmd.api.v1.Repetition}. */
  IDEMPOTENT,
  CONDITIONAL,
  ONCE,
  EXTERNAL;

  static Repeatability of(MethodDescriptor<?, ?> method, Object request) {
    if (method.isIdempotent()) {
      return IDEMPOTENT;
    }
    // A scheduled service also accepts older versions, and a second rollback would undo the first.
    if (request instanceof UpdateServiceRequest update && update.getRollback() == UpdateServiceRequest.Rollback.PREVIOUS) {
      return ONCE;
    }
    if (!(method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema)) {
      return ONCE;
    }
    return switch (schema.getMethodDescriptor().getOptions().getExtension(RepetitionProto.repetition)) {
      case CONDITIONAL -> CONDITIONAL;
      case EXTERNAL -> EXTERNAL;
      case ONCE, UNRECOGNIZED -> ONCE;
    };
  }
}
