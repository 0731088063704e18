package io.swarmd.identity.transport;

import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import java.util.List;
import java.util.function.UnaryOperator;

/** Creates modified copies of gRPC services. */
public final class ServiceDefinitions {

  private ServiceDefinitions() {}

  /** Replaces each method. The service keeps its schema, without which server reflection would not list it. */
  public static ServerServiceDefinition mapMethods(
      ServerServiceDefinition service, UnaryOperator<ServerMethodDefinition<?, ?>> mapper) {
    List<ServerMethodDefinition<?, ?>> methods = service.getMethods().stream().map(mapper).toList();
    ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(service.getServiceDescriptor().getName())
        .setSchemaDescriptor(service.getServiceDescriptor().getSchemaDescriptor());
    methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
    ServerServiceDefinition.Builder result = ServerServiceDefinition.builder(descriptor.build());
    methods.forEach(result::addMethod);
    return result.build();
  }
}
