package io.swarmd.web.change;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.BoolValue;
import io.swarmd.api.Service;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.model.data.SlotPlace;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.update.ServiceAction;
import io.swarmd.web.detail.SlotRoutes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Turns one request into an update of a service. */
final class ServiceActions {

  private final Managers managers;
  private final Service service;
  private final Fields fields;
  private final String name;
  private final UpdateServiceRequest.Builder request;

  ServiceActions(Managers managers, Service service, Fields fields) {
    this.managers = managers;
    this.service = service;
    this.fields = fields;
    this.name = service.getSpec().getAnnotations().getName();
    this.request = ChangeRoutes.updateOf(service).setCheckCluster(true);
  }

  Action scale() {
    long replicas = ChangeRoutes.replicasIn(fields);
    request.setSpec(ChangeRoutes.withReplicas(service, replicas)).setResolveImage(BoolValue.of(false));
    return update("Scaling", List.of("scale", name + "=" + replicas), Optional.empty());
  }

  Action autoscale() {
    JsonNode settings = fields.body().path("settings");
    if (!settings.isObject()) {
      throw Fields.expected("settings", "an object");
    }
    request.setSpec(ChangeRoutes.withScaling(service, settings)).setResolveImage(BoolValue.of(false));
    List<String> arguments = new ArrayList<>(List.of("update", name));
    Map<String, String> before = service.getSpec().getAnnotations().getLabelsMap();
    Map<String, String> after = request.getSpec().getAnnotations().getLabelsMap();
    before.keySet().stream().filter(label -> !after.containsKey(label)).sorted()
        .forEach(label -> Collections.addAll(arguments, "--label-rm", label));
    Scaling.LABELS.stream().filter(after::containsKey)
        .forEach(label -> Collections.addAll(arguments, "--label-add", label + "=" + after.get(label)));
    return update("Updating", arguments, Optional.empty());
  }

  Action rollback() {
    List<String> arguments = new ArrayList<>(List.of("rollback", name));
    if (fields.has("version")) {
      request.setRollbackTo(fields.number("version", 1, Long.MAX_VALUE));
      Collections.addAll(arguments, "--to", Long.toString(request.getRollbackTo()));
    } else {
      request.setRollback(UpdateServiceRequest.Rollback.PREVIOUS);
    }
    return update("Rolling back", arguments, Optional.empty());
  }

  Action promote() {
    return command("Promoting", ServiceAction.PROMOTE);
  }

  Action restart() {
    return command("Restarting", ServiceAction.RESTART);
  }

  Action run() {
    return command("Running", ServiceAction.RUN);
  }

  private Action command(String verb, ServiceAction command) {
    command.applyTo(request.getSpecBuilder());
    return update(verb, List.of(command.name().toLowerCase(Locale.ROOT), name), command.rejection(service));
  }

  Action edit() {
    List<String> arguments = new ArrayList<>(List.of("update", name));
    arguments.addAll(ServiceEdit.apply(fields, request.getSpecBuilder().getTaskBuilder()));
    request.setResolveImage(BoolValue.of(fields.has("image")));
    return update("Updating", arguments, Optional.empty());
  }

  Action unpin() {
    long slot = fields.number("slot", 1, Long.MAX_VALUE);
    SlotRoutes slots = new SlotRoutes(managers);
    SlotPlace place = slots.place(service.getId(), slot, fields.text("node"));
    String replica = name + "." + slot;
    return action(List.of("forget", replica), place::forgetPlan, () -> {
      slots.forget(service.getId(), slot);
      return List.of();
    }, "Unpinned " + replica + ".");
  }

  private Action update(String verb, List<String> arguments, Optional<String> rejection) {
    Supplier<ChangePlan> plan = () -> managers.plans().planServiceUpdate(request.build());
    return action(arguments, () -> rejection.map(Action::refusal).orElseGet(plan), this::send, verb + " " + name + ".");
  }

  private Action action(List<String> arguments, Supplier<ChangePlan> plan, Supplier<List<String>> apply, String message) {
    return new Action("service", service.getSpec().getAnnotations(), OptionalLong.of(service.getSpecVersion().getIndex()),
        Stream.concat(Stream.of("service"), arguments.stream()).toList(), plan, apply, message);
  }

  /** Planning may take seconds, in which managers write the status of an update. That is no conflict. */
  private List<String> send() {
    Service current = ChangeRoutes.service(managers, service.getId());
    if (!current.getSpecVersion().equals(service.getSpecVersion()) || !current.getSpec().equals(service.getSpec())) {
      throw Action.changedMeanwhile("service");
    }
    request.setServiceVersion(current.getMeta().getVersion());
    return ChangeRoutes.warnings(managers.control().updateService(request.build()));
  }
}
