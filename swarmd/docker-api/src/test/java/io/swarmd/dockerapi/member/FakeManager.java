package io.swarmd.dockerapi.member;

import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ServerCalls;
import io.swarmd.api.CAGrpc;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.v1.WaitingGrpc;
import java.io.IOException;

/** Fake services of a manager; one function answers all calls. */
record FakeManager(Server server, ManagedChannel channel) implements AutoCloseable {

  interface Answers {

    /** @param method such as {@code CreateService} */
    Message to(String method, Message request, Message emptyResponse);
  }

  static FakeManager start(Answers answers) throws IOException {
    String name = InProcessServerBuilder.generateName();
    return new FakeManager(InProcessServerBuilder.forName(name)
        .addService(service(ControlGrpc.getServiceDescriptor(), answers))
        .addService(service(CAGrpc.getServiceDescriptor(), answers))
        .addService(service(WaitingGrpc.getServiceDescriptor(), answers)).build().start(),
        InProcessChannelBuilder.forName(name).build());
  }

  private static ServerServiceDefinition service(ServiceDescriptor service, Answers answers) {
    ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(service.getName());
    service.getMethods().stream().filter(method -> method.getType() == MethodDescriptor.MethodType.UNARY)
        .forEach(method -> definition.addMethod(unary(method, answers)));
    return definition.build();
  }

  @SuppressWarnings("unchecked")
  private static <Q, R> ServerMethodDefinition<Q, R> unary(MethodDescriptor<Q, R> method, Answers answers) {
    Message empty = (Message) ((PrototypeMarshaller<R>) method.getResponseMarshaller()).getMessagePrototype();
    return ServerMethodDefinition.create(method, ServerCalls.asyncUnaryCall((request, observer) -> {
      observer.onNext((R) answers.to(method.getBareMethodName(), (Message) request, empty));
      observer.onCompleted();
    }));
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.shutdownNow();
  }
}
