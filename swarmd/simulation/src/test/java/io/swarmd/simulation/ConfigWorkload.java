package io.swarmd.simulation;

import com.google.protobuf.ByteString;
import io.swarmd.api.ConfigReference;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.FileTarget;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfigRequest;
import io.swarmd.controlapi.ControlService;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Random;

/** Users who change the data of configs while services use them. */
final class ConfigWorkload {

  private static final int CONFIGS = 2;

  private final Random random;
  private final Answers answers;

  ConfigWorkload(Random random, Answers answers) {
    this.random = random;
    this.answers = answers;
  }

  /** Adds references to some configs, by their current ids. */
  ServiceSpec use(ServiceSpec spec, StoreView view) {
    ServiceSpec.Builder changed = spec.toBuilder();
    ContainerSpec.Builder container = changed.getTaskBuilder().getContainerBuilder().clearConfigs();
    view.all(Table.CONFIG).stream().filter(config -> !config.getFormer() && random.nextBoolean()).forEach(config -> {
      String name = config.getSpec().getAnnotations().getName();
      container.addConfigs(ConfigReference.newBuilder().setConfigId(config.getId()).setConfigName(name)
          .setFile(FileTarget.newBuilder().setName(name)));
    });
    return changed.build();
  }

  /** Creates one, or changes its data. */
  void change(StoreView view, ControlService control) {
    ConfigSpec.Builder spec = ConfigSpec.newBuilder().setData(ByteString.copyFromUtf8("data " + random.nextInt(3)));
    spec.getAnnotationsBuilder().setName("config-" + random.nextInt(CONFIGS));
    view.byName(Table.CONFIG, spec.getAnnotations().getName()).stream().findFirst().ifPresentOrElse(
        config -> control.updateConfig(UpdateConfigRequest.newBuilder().setConfigId(config.getId())
            .setConfigVersion(config.getMeta().getVersion()).setSpec(spec).build(), answers.then(response -> { })),
        () -> control.createConfig(CreateConfigRequest.newBuilder().setSpec(spec).build(), answers.then(response -> { })));
  }
}
