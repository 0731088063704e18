package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.swarmd.api.Config;
import io.swarmd.api.ConfigReference;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.FileTarget;
import io.swarmd.api.GetConfigRequest;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.RemoveConfigRequest;
import io.swarmd.api.RuntimeTarget;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfigRequest;
import io.swarmd.store.Table;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The calls for configs, which return the data (control sheet, section 11). */
class ConfigCallsTest {

  private static final String BAD_SIZE = "config data must be larger than 0 and less than 1024000 bytes";

  private final ControlFixture control = new ControlFixture();

  @AfterEach
  void close() {
    control.close();
  }

  private static ConfigSpec.Builder spec(String name) {
    ConfigSpec.Builder spec = ConfigSpec.newBuilder().setData(ByteString.copyFromUtf8("text"));
    spec.getAnnotationsBuilder().setName(name);
    return spec;
  }

  private Config create(ConfigSpec.Builder spec) {
    return control.call(stub -> stub.createConfig(CreateConfigRequest.newBuilder().setSpec(spec).build())).getConfig();
  }

  private void refused(Code code, String text, ConfigSpec.Builder spec) {
    control.refused(code, text, stub -> stub.createConfig(CreateConfigRequest.newBuilder().setSpec(spec).build()));
  }

  private void removalRefused(Code code, String text, String id) {
    control.refused(code, text, stub -> stub.removeConfig(RemoveConfigRequest.newBuilder().setConfigId(id).build()));
  }

  @Test
  void dataIsReturned() {
    Config created = create(spec("conf"));
    assertThat(created.getSpec().getData().toStringUtf8()).isEqualTo("text");
    assertThat(control.call(stub -> stub.getConfig(GetConfigRequest.newBuilder().setConfigId(created.getId()).build()))
        .getConfig()).isEqualTo(created);
    ListConfigsRequest.Builder request = ListConfigsRequest.newBuilder();
    request.getFiltersBuilder().addNames("CONF");
    assertThat(control.call(stub -> stub.listConfigs(request.build())).getConfigsList()).containsExactly(created);
    request.getFiltersBuilder().putLabels("zone", "");
    assertThat(control.call(stub -> stub.listConfigs(request.build())).getConfigsList()).isEmpty();
  }

  @Tag("control-7")
  @Test
  void dataSizeIsLimited() {
    refused(Code.INVALID_ARGUMENT, BAD_SIZE, spec("empty").setData(ByteString.EMPTY));
    refused(Code.INVALID_ARGUMENT, BAD_SIZE, spec("large").setData(ByteString.copyFrom(new byte[1_024_000])));
    Config largest = create(spec("largest").setData(ByteString.copyFrom(new byte[1_023_999])));
    assertThat(control.store.get(Table.CONFIG, largest.getId())).isEqualTo(largest);
  }

  @Test
  void errorsNameTheProblem() {
    refused(Code.INVALID_ARGUMENT, "name must be provided", spec(""));
    control.refused(Code.INVALID_ARGUMENT, "invalid argument",
        stub -> stub.createConfig(CreateConfigRequest.getDefaultInstance()));
    create(spec("conf"));
    refused(Code.ALREADY_EXISTS, "config Conf already exists", spec("Conf"));
    control.refused(Code.INVALID_ARGUMENT, "config ID must be provided",
        stub -> stub.getConfig(GetConfigRequest.getDefaultInstance()));
    control.refused(Code.NOT_FOUND, "config x not found",
        stub -> stub.getConfig(GetConfigRequest.newBuilder().setConfigId("x").build()));
    removalRefused(Code.INVALID_ARGUMENT, "config ID must be provided", "");
    removalRefused(Code.NOT_FOUND, "could not find config x", "x");
  }

  /** A config is in use as a file and as data for the runtime. */
  @Test
  void usedConfigCannotBeRemoved() {
    Config config = create(spec("conf"));
    ServiceSpec.Builder web = ControlFixture.spec("web");
    web.getTaskBuilder().getContainerBuilder().addConfigs(ConfigReference.newBuilder().setConfigId(config.getId())
        .setConfigName("conf").setRuntime(RuntimeTarget.getDefaultInstance()));
    Service user = control.create(web);
    removalRefused(Code.INVALID_ARGUMENT, "config 'conf' is in use by the following service: web", config.getId());

    control.store.delete(Table.SERVICE, user.getId());
    control.call(stub -> stub.removeConfig(RemoveConfigRequest.newBuilder().setConfigId(config.getId()).build()));
    assertThat(control.store.view().all(Table.CONFIG)).isEmpty();
  }

  private UpdateConfigRequest.Builder update(Config before, String data) {
    return UpdateConfigRequest.newBuilder().setConfigId(before.getId()).setConfigVersion(before.getMeta().getVersion())
        .setSpec(before.getSpec().toBuilder().setData(ByteString.copyFromUtf8(data)));
  }

  private Config updated(Config before, String data) {
    return control.call(stub -> stub.updateConfig(update(before, data).build())).getConfig();
  }

  private List<Config> listed(ListConfigsRequest.Filters.Builder filters) {
    return control.call(stub -> stub.listConfigs(ListConfigsRequest.newBuilder().setFilters(filters).build())).getConfigsList();
  }

  private Config byId(String id) {
    return control.call(stub -> stub.getConfig(GetConfigRequest.newBuilder().setConfigId(id).build())).getConfig();
  }

  private static ServiceSpec.Builder using(String service, Config config) {
    ServiceSpec.Builder spec = ControlFixture.spec(service);
    spec.getTaskBuilder().getContainerBuilder().addConfigs(ConfigReference.newBuilder().setConfigId(config.getId())
        .setConfigName("conf").setFile(FileTarget.newBuilder().setName("conf")));
    return spec;
  }

  @Test
  void labelsChangeInPlace() {
    Config before = create(spec("conf"));
    UpdateConfigRequest.Builder update = update(before, "text");
    control.refused(Code.INVALID_ARGUMENT, "a config cannot be renamed: only its data and labels can be changed",
        stub -> stub.updateConfig(update.clone().setSpec(spec("renamed")).build()));
    for (UpdateConfigRequest.Builder lacking : List.of(update.clone().clearConfigId(),
        update.clone().clearConfigVersion(), update.clone().clearSpec())) {
      control.refused(Code.INVALID_ARGUMENT, "invalid argument", stub -> stub.updateConfig(lacking.build()));
    }
    update.getSpecBuilder().clearData().getAnnotationsBuilder().putLabels("a", "b");
    Config after = control.call(stub -> stub.updateConfig(update.build())).getConfig();
    assertThat(after.getId()).isEqualTo(before.getId());
    assertThat(after.getSpec().getAnnotations().getLabelsMap()).containsEntry("a", "b").hasSize(1);
    assertThat(after.getSpec().getData()).isEqualTo(before.getSpec().getData());
    control.refused(Code.UNKNOWN, "update out of sequence", stub -> stub.updateConfig(update.build()));
  }

  @Tag("compose-files-31")
  @Test
  void newDataHasTheNameAndAnotherId() {
    Config before = create(spec("conf"));
    Config after = updated(before, "new");

    assertThat(after.getId()).isNotEqualTo(before.getId());
    assertThat(after.getSpec().getData().toStringUtf8()).isEqualTo("new");
    assertThat(listed(ListConfigsRequest.Filters.newBuilder())).containsExactly(after);
    assertThat(listed(ListConfigsRequest.Filters.newBuilder().addNames("conf"))).containsExactly(after);
    assertThat(listed(ListConfigsRequest.Filters.newBuilder().addNamePrefixes("co"))).containsExactly(after);
    assertThat(listed(ListConfigsRequest.Filters.newBuilder().addIdPrefixes(""))).containsExactly(after);
    assertThat(byId(before.getId()).getSpec()).isEqualTo(before.getSpec());
    assertThat(listed(ListConfigsRequest.Filters.newBuilder().addIdPrefixes(before.getId()))).hasSize(1);
    refused(Code.ALREADY_EXISTS, "config conf already exists", spec("conf"));
  }

  @Tag("compose-files-34")
  @Test
  void theSameContentKeepsTheId() {
    Config config = create(spec("conf"));
    assertThat(updated(config, "text").getId()).isEqualTo(config.getId());
    UpdateConfigRequest.Builder template = update(byId(config.getId()), "text");
    template.getSpecBuilder().getTemplatingBuilder().setName("golang");
    assertThat(control.call(stub -> stub.updateConfig(template.build())).getConfig().getId()).isNotEqualTo(config.getId());
  }

  @Test
  void whatWasReplacedIsChangedByNobody() {
    Config before = create(spec("conf"));
    updated(before, "new");
    control.refused(Code.UNKNOWN, "update out of sequence", stub -> stub.updateConfig(update(before, "newer").build()));
    Config former = byId(before.getId());
    control.refused(Code.FAILED_PRECONDITION, "config " + before.getId() + " has been replaced: update conf by its name",
        stub -> stub.updateConfig(update(former, "newer").build()));
  }

  /** Scaling and rolling back send the old id. */
  @Test
  void servicesMayReferToFormerData() {
    Config before = create(spec("conf"));
    updated(before, "new");
    assertThat(control.create(using("web", before)).getSpec().getTask().getContainer().getConfigs(0).getConfigId())
        .isEqualTo(before.getId());
  }

  @Test
  void removalTakesFormerDataAlong() {
    Config first = create(spec("conf"));
    Service user = control.create(using("web", first));
    Config third = updated(updated(first, "second"), "third");
    removalRefused(Code.INVALID_ARGUMENT, "config 'conf' is in use by the following service: web", third.getId());

    control.store.delete(Table.SERVICE, user.getId());
    control.call(stub -> stub.removeConfig(RemoveConfigRequest.newBuilder().setConfigId(third.getId()).build()));
    assertThat(control.store.view().all(Table.CONFIG)).isEmpty();
  }
}
