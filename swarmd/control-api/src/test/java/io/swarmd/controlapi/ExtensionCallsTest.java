package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.swarmd.api.Annotations;
import io.swarmd.api.CreateExtensionRequest;
import io.swarmd.api.CreateResourceRequest;
import io.swarmd.api.Extension;
import io.swarmd.api.GetExtensionRequest;
import io.swarmd.api.GetResourceRequest;
import io.swarmd.api.ListResourcesRequest;
import io.swarmd.api.RemoveExtensionRequest;
import io.swarmd.api.RemoveResourceRequest;
import io.swarmd.api.Resource;
import io.swarmd.api.UpdateResourceRequest;
import io.swarmd.store.Table;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kinds of objects that users define, and their objects (control sheet, section 12). */
class ExtensionCallsTest {

  private static final Any PAYLOAD =
      Any.newBuilder().setTypeUrl("example.com/Car").setValue(ByteString.copyFromUtf8("red")).build();

  private final ControlFixture control = new ControlFixture();

  @AfterEach
  void close() {
    control.close();
  }

  private static Annotations named(String name) {
    return Annotations.newBuilder().setName(name).build();
  }

  private static CreateExtensionRequest extension(String name) {
    return CreateExtensionRequest.newBuilder().setAnnotations(named(name)).setDescription("what it is").build();
  }

  private static CreateResourceRequest.Builder resource(String name, String kind) {
    return CreateResourceRequest.newBuilder().setAnnotations(named(name)).setKind(kind).setPayload(PAYLOAD);
  }

  private Extension extend(String name) {
    return control.call(stub -> stub.createExtension(extension(name))).getExtension();
  }

  private Resource create(CreateResourceRequest.Builder request) {
    return control.call(stub -> stub.createResource(request.build())).getResource();
  }

  private List<String> list(ListResourcesRequest.Filters.Builder filters) {
    return control.call(stub -> stub.listResources(ListResourcesRequest.newBuilder().setFilters(filters).build()))
        .getResourcesList().stream().map(found -> found.getAnnotations().getName()).sorted().toList();
  }

  private void removalRefused(Code code, String text, String extensionId) {
    control.refused(code, text, stub ->
        stub.removeExtension(RemoveExtensionRequest.newBuilder().setExtensionId(extensionId).build()));
  }

  @Test
  void anExtensionIsCreatedShownAndRemoved() {
    Extension car = extend("car");
    assertThat(car.getDescription()).isEqualTo("what it is");
    assertThat(control.call(stub ->
        stub.getExtension(GetExtensionRequest.newBuilder().setExtensionId(car.getId()).build())).getExtension())
        .isEqualTo(car).isEqualTo(control.store.get(Table.EXTENSION, car.getId()));
    control.call(stub -> stub.removeExtension(RemoveExtensionRequest.newBuilder().setExtensionId(car.getId()).build()));
    assertThat(control.store.view().all(Table.EXTENSION)).isEmpty();
  }

  @Test
  void extensionErrorsNameTheProblem() {
    control.refused(Code.INVALID_ARGUMENT, "extension name must be provided",
        stub -> stub.createExtension(CreateExtensionRequest.getDefaultInstance()));
    extend("car");
    for (String taken : List.of("Car", "node", "service", "task", "network", "cluster", "secret", "config", "resource",
        "extension", "volume")) {
      control.refused(Code.ALREADY_EXISTS, "extension " + taken + " already exists",
          stub -> stub.createExtension(extension(taken)));
    }
    control.refused(Code.INVALID_ARGUMENT, "extension ID must be provided",
        stub -> stub.getExtension(GetExtensionRequest.getDefaultInstance()));
    control.refused(Code.NOT_FOUND, "extension x not found",
        stub -> stub.getExtension(GetExtensionRequest.newBuilder().setExtensionId("x").build()));
    removalRefused(Code.INVALID_ARGUMENT, "extension ID must be provided", "");
    removalRefused(Code.NOT_FOUND, "could not find extension x", "x");
  }

  @Test
  @Tag("control-38")
  void extensionWithResourcesCannotBeRemoved() {
    Extension car = extend("Car");
    Resource red = create(resource("red", "car"));
    removalRefused(Code.INVALID_ARGUMENT, "extension 'Car' is in use by the following resource: red", car.getId());
    IntStream.range(0, 20).forEach(number -> create(resource("r" + number, "Car")));
    control.refused(Code.INVALID_ARGUMENT, "extension 'Car' is in use by the following resources: "
        + String.join(", ", control.store.view().all(Table.RESOURCE).stream().limit(10)
            .map(Table.RESOURCE::objectName).toList()),
        stub -> stub.removeExtension(RemoveExtensionRequest.newBuilder().setExtensionId(car.getId()).build()));

    control.store.view().all(Table.RESOURCE).forEach(resource -> control.call(stub ->
        stub.removeResource(RemoveResourceRequest.newBuilder().setResourceId(resource.getId()).build())));
    control.call(stub -> stub.removeExtension(RemoveExtensionRequest.newBuilder().setExtensionId(car.getId()).build()));
    assertThat(control.store.view().get(Table.RESOURCE, red.getId())).isEmpty();
    assertThat(control.store.view().all(Table.EXTENSION)).isEmpty();
  }

  @Test
  @Tag("control-38")
  void resourceErrorsAreCheckedInOrder() {
    createRefused(Code.INVALID_ARGUMENT, "Resource must have a name", resource("", ""));
    createRefused(Code.INVALID_ARGUMENT, "Resource must belong to an Extension", resource("red", ""));
    createRefused(Code.INVALID_ARGUMENT, "Kind car is not registered", resource("red", "car"));
    extend("car");
    extend("Node");
    create(resource("red", "car"));
    createRefused(Code.ALREADY_EXISTS, "A resource with name Red already exists", resource("Red", "Node"));
    createRefused(Code.INVALID_ARGUMENT, "Kind bike is not registered", resource("red", "bike"));
    createRefused(Code.INVALID_ARGUMENT, "Kind node is not registered", resource("blue", "node"));
    control.refused(Code.INVALID_ARGUMENT, "resource ID must be present",
        stub -> stub.getResource(GetResourceRequest.getDefaultInstance()));
    control.refused(Code.NOT_FOUND, "resource x not found",
        stub -> stub.getResource(GetResourceRequest.newBuilder().setResourceId("x").build()));
    control.refused(Code.INVALID_ARGUMENT, "resource ID must be present",
        stub -> stub.removeResource(RemoveResourceRequest.getDefaultInstance()));
    control.refused(Code.NOT_FOUND, "resource x not found",
        stub -> stub.removeResource(RemoveResourceRequest.newBuilder().setResourceId("x").build()));
  }

  /** A request can be larger than what the log accepts (control sheet, 1.6). */
  @Test
  void tooLargeRequestIsRefusedWithoutEffect() {
    extend("car");
    Any large = PAYLOAD.toBuilder().setValue(ByteString.copyFrom(new byte[2_000_000])).build();
    createRefused(Code.UNKNOWN, "raft: raft message is too large and can't be sent",
        resource("red", "car").setPayload(large));
    assertThat(control.store.view().all(Table.RESOURCE)).isEmpty();
    assertThat(create(resource("red", "car")).getPayload()).isEqualTo(PAYLOAD);
  }

  private void createRefused(Code code, String text, CreateResourceRequest.Builder request) {
    control.refused(code, text, stub -> stub.createResource(request.build()));
  }

  @Test
  void updateChangesOnlyGivenFields() {
    extend("car");
    Resource before = create(resource("red", "car"));
    UpdateResourceRequest.Builder update = UpdateResourceRequest.newBuilder().setResourceId(before.getId())
        .setResourceVersion(before.getMeta().getVersion());
    updateRefused(Code.INVALID_ARGUMENT, "must include ID and version", update.clone().clearResourceId());
    updateRefused(Code.INVALID_ARGUMENT, "must include ID and version", update.clone().clearResourceVersion());
    updateRefused(Code.NOT_FOUND, "resource x not found", update.clone().setResourceId("x"));
    updateRefused(Code.INVALID_ARGUMENT, "cannot change resource name",
        update.clone().setAnnotations(Annotations.getDefaultInstance()));

    Annotations labelled = named("red").toBuilder().putLabels("a", "b").build();
    Resource after = control.call(stub -> stub.updateResource(update.clone().setAnnotations(labelled).build()))
        .getResource();
    assertThat(after.getAnnotations()).isEqualTo(labelled);
    assertThat(after.getPayload()).isEqualTo(PAYLOAD);
    updateRefused(Code.INVALID_ARGUMENT, "update out of sequence", update);

    Any other = PAYLOAD.toBuilder().setValue(ByteString.EMPTY).build();
    update.setResourceVersion(after.getMeta().getVersion()).setPayload(other);
    Resource last = control.call(stub -> stub.updateResource(update.build())).getResource();
    assertThat(last.getPayload()).isEqualTo(other);
    assertThat(last.getAnnotations()).isEqualTo(labelled);
    assertThat(control.store.get(Table.RESOURCE, before.getId())).isEqualTo(last);
  }

  private void updateRefused(Code code, String text, UpdateResourceRequest.Builder request) {
    control.refused(code, text, stub -> stub.updateResource(request.build()));
  }

  /** Names, prefixes and ids are alternatives; kind and labels narrow the result (control sheet, section 4, family B). */
  @Test
  void resourceFiltersWork() {
    extend("car");
    extend("bike");
    create(resource("red", "car").setAnnotations(named("red").toBuilder().putLabels("fast", "yes")));
    create(resource("blue", "car"));
    Resource green = create(resource("green", "bike"));

    assertThat(list(filters())).containsExactly("blue", "green", "red");
    assertThat(list(filters().setKind("car"))).containsExactly("blue", "red");
    assertThat(list(filters().setKind("Car"))).isEmpty();
    assertThat(list(filters().addNames("RED").addIdPrefixes(green.getId()))).containsExactly("green", "red");
    assertThat(list(filters().addNamePrefixes("B").addNames("green"))).containsExactly("blue", "green");
    assertThat(list(filters().addNames("red").addIdPrefixes(green.getId()).setKind("bike"))).containsExactly("green");
    assertThat(list(filters().putLabels("fast", ""))).containsExactly("red");
    assertThat(list(filters().setKind("bike").putLabels("fast", ""))).isEmpty();
  }

  private static ListResourcesRequest.Filters.Builder filters() {
    return ListResourcesRequest.Filters.newBuilder();
  }
}
