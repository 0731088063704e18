package io.swarmd.dispatcher.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.StoredImage;
import io.swarmd.dispatcher.Samples;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.store.image.UnneededImages;
import io.swarmd.store.simulated.StoreFixture;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UnneededImagesTest {

  private final StoreFixture store = StoreFixture.leading(new SimulatedEnvironment(1));
  private UnneededImages unneeded;

  private static ServiceSpec spec(String image) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getTaskBuilder().getContainerBuilder().setImage(image);
    return spec.build();
  }

  private static Task task(String id, String image, TaskState state) {
    Task.Builder task = Samples.task(id, "n1", state).toBuilder();
    task.getSpecBuilder().getContainerBuilder().setImage(image);
    return task.build();
  }

  @BeforeEach
  void setUp() {
    store.commit(Service.newBuilder().setId("s1").setSpec(spec("myapp:3@sha256:three"))
        .setPreviousSpec(spec("myapp:2@sha256:two"))
        .build(), task("t1", "job:1", TaskState.RUNNING), task("t2", "old:1", TaskState.SHUTDOWN));
    unneeded = UnneededImages.of(store.store().view());
  }

  private boolean isRemovable(StoredImage.Builder image) {
    return unneeded.has(image.build());
  }

  private static StoredImage.Builder named(String... names) {
    return StoredImage.newBuilder().addAllNames(List.of(names));
  }

  @Test
  void imagesOfServicesBeforeAndAfterTheirUpdateStay() {
    assertThat(isRemovable(named("docker.io/library/myapp:3"))).isFalse();
    assertThat(isRemovable(named("myapp@sha256:two"))).isFalse();
    assertThat(isRemovable(StoredImage.newBuilder().addDigests("sha256:two"))).isFalse();
    assertThat(isRemovable(named("job:1"))).isFalse();
  }

  @Test
  void anImageStaysHoweverItIsNamed() {
    store.commit(task("t3", "sha256:" + "a".repeat(64), TaskState.PENDING), task("t4", "b".repeat(12), TaskState.PENDING));
    unneeded = UnneededImages.of(store.store().view());
    assertThat(isRemovable(named("other:1").setId("sha256:" + "a".repeat(64)))).isFalse();
    assertThat(isRemovable(named("other:1").setId("sha256:" + "b".repeat(64)))).isFalse();
    assertThat(isRemovable(named("other:1").setId("sha256:two"))).isFalse();
    assertThat(isRemovable(named("other:1").setId("sha256:new").addDigests("sha256:" + "a".repeat(64))))
        .as("by its id in the other image store").isFalse();
    assertThat(isRemovable(named("localhost/job:1"))).isFalse();
    assertThat(isRemovable(named("localhost/other:1").setId("sha256:" + "c".repeat(64)))).isTrue();
  }

  @Test
  void othersAreRemovedUnlessInUseOrUnidentified() {
    assertThat(isRemovable(named("myapp:1"))).isTrue();
    assertThat(isRemovable(named("old:1"))).isTrue();
    assertThat(isRemovable(StoredImage.newBuilder().addDigests("sha256:one"))).isTrue();
    assertThat(isRemovable(named("myapp:1").setInUse(true))).isFalse();
    assertThat(isRemovable(StoredImage.newBuilder())).isFalse();
  }
}
