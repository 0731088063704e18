package io.swarmd.architecture.release;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A line for each call, field and enum value that nodes send or store. It begins with the full name and a blank. */
final class WireLines {

  private static final List<String> PACKAGES = List.of("docker.swarmkit.v1", "swarmd.v1");

  private WireLines() {}

  /**
   * @param root of a checkout that is built
   * @param loader has its classes, and maybe another version of protobuf
   */
  static List<String> of(Path root, ClassLoader loader) throws IOException, ReflectiveOperationException {
    Path classes = root.resolve("proto/target/classes");
    List<String> lines = new ArrayList<>();
    try (Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.filter(one -> one.toString().endsWith("Proto.class")).sorted().toList()) {
        String name = classes.relativize(file).toString().replace(".class", "").replace('/', '.');
        Object descriptor = loader.loadClass(name).getMethod("getDescriptor").invoke(null);
        lines(FileDescriptorProto.parseFrom((byte[]) call(call(descriptor, "toProto"), "toByteArray"))).forEach(lines::add);
      }
    }
    return lines;
  }

  private static Object call(Object target, String method) throws ReflectiveOperationException {
    return target.getClass().getMethod(method).invoke(target);
  }

  private static Stream<String> lines(FileDescriptorProto file) {
    String scope = file.getPackage();
    return !PACKAGES.contains(scope) ? Stream.empty() : Stream.concat(
        file.getServiceList().stream().flatMap(service -> service.getMethodList().stream()
            .map(method -> line(scope + "." + service.getName(), method))),
        lines(scope, file.getMessageTypeList(), file.getEnumTypeList()));
  }

  private static Stream<String> lines(String scope, List<DescriptorProto> messages, List<EnumDescriptorProto> enums) {
    return Stream.concat(messages.stream().flatMap(message -> lines(scope + "." + message.getName(), message)),
        enums.stream().flatMap(type -> type.getValueList().stream()
            .map(value -> scope + "." + type.getName() + "." + value.getName() + " = " + value.getNumber())));
  }

  private static Stream<String> lines(String name, DescriptorProto message) {
    return Stream.concat(message.getFieldList().stream().map(field -> line(name, field)),
        lines(name, message.getNestedTypeList(), message.getEnumTypeList()));
  }

  private static String line(String service, MethodDescriptorProto call) {
    return service + "." + call.getName() + " (" + (call.getClientStreaming() ? "stream " : "") + call.getInputType()
        + ") returns (" + (call.getServerStreaming() ? "stream " : "") + call.getOutputType() + ")";
  }

  private static String line(String message, FieldDescriptorProto field) {
    return message + "." + field.getName() + " = " + field.getNumber()
        + (field.getLabel() == FieldDescriptorProto.Label.LABEL_REPEATED ? " repeated " : " ")
        + (field.hasTypeName() ? field.getTypeName() : field.getType().name().substring(5).toLowerCase(Locale.ROOT));
  }
}
