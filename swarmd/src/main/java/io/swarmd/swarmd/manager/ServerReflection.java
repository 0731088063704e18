package io.swarmd.swarmd.manager;

import io.grpc.BindableService;
import io.grpc.ServerMethodDefinition;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.swarmd.identity.Caller;
import io.swarmd.identity.authorization.AccessRule;
import io.swarmd.identity.transport.ServiceDefinitions;
import java.util.List;

/** gRPC's server reflection, with which clients such as grpcurl need no {@code .proto} files. */
final class ServerReflection {

  private ServerReflection() {}

  /** Both versions of the protocol, because many clients know only v1alpha. */
  @SuppressWarnings("deprecation")
  static List<BindableService> services() {
    return List.of(forManagers(ProtoReflectionServiceV1.newInstance()), forManagers(ProtoReflectionService.newInstance()));
  }

  /** Nobody may call a method without an access rule. */
  private static BindableService forManagers(BindableService service) {
    return () -> ServiceDefinitions.mapMethods(service.bindService(), ServerReflection::withAccessRule);
  }

  private static <Q, A> ServerMethodDefinition<Q, A> withAccessRule(ServerMethodDefinition<Q, A> method) {
    return ServerMethodDefinition.create(
        method.getMethodDescriptor().toBuilder().setSchemaDescriptor(AccessRule.roles(Caller.MANAGER)).build(),
        method.getServerCallHandler());
  }
}
