package io.swarmd.swarmctl.service.option;

import io.swarmd.api.EndpointSpec;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.text.CommaSeparated;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.listing.Choice;
import io.swarmd.swarmctl.lookup.Objects;
import io.swarmd.swarmctl.text.Pairs;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Options for the networks of tasks, and for how clients reach the service there. */
final class NetworkOptions {

  static final List<Option> SHARED = List.of(
      new Option(Flag.text("--network",
          "network attachments (NAME or name=NAME,alias=ALIAS,driver-opt=KEY=VALUE); replaces all"),
          (given, spec) -> spec.getTaskBuilder().clearNetworks().addAllNetworks(attachments(given))),
      new Option(Flag.text("--endpoint-mode", "vip", "endpoint mode: vip or dnsrr")
          .oneOf("vip", "dnsrr"),
          (given, spec) -> spec.getEndpointBuilder().setMode(given.read(NetworkOptions::mode))));
  static final List<Option> UPDATE = List.of(
      new Option(Flag.text("--network-rm", "remove a network"), NetworkOptions::leave),
      new Option(Flag.text("--network-add", "add a network (same format as --network)"), NetworkOptions::join));

  private NetworkOptions() {}

  private static List<NetworkAttachmentConfig> attachments(OptionValue given) {
    return given.readAll(NetworkOptions::attachment).stream()
        .map(typed -> typed.toBuilder().setTarget(id(given.in(), typed.getTarget())).build()).toList();
  }

  private static String id(Invocation in, String typed) {
    return Objects.network(in.control(), typed).getId();
  }

  /** @param text a name or an id */
  private static NetworkAttachmentConfig attachment(String text) {
    NetworkAttachmentConfig.Builder attachment = NetworkAttachmentConfig.newBuilder();
    if (text.indexOf('=') < 0) {
      return attachment.setTarget(text).build();
    }
    for (String field : CommaSeparated.parse(text)) {
      Map.Entry<String, String> pair = Pairs.strict(field);
      switch (pair.getKey().toLowerCase(Locale.ROOT)) {
        case "name" -> attachment.setTarget(pair.getValue());
        case "alias" -> attachment.addAliases(pair.getValue());
        case "driver-opt" -> {
          Map.Entry<String, String> option = Pairs.strict(pair.getValue());
          attachment.putDriverAttachmentOpts(option.getKey().toLowerCase(Locale.ROOT), option.getValue());
        }
        default -> throw new IllegalArgumentException(
            "invalid field key " + pair.getKey() + ": must be name, alias or driver-opt");
      }
    }
    if (attachment.getTarget().isEmpty()) {
      throw new IllegalArgumentException("network name/id is not specified");
    }
    return attachment.build();
  }

  private static void join(OptionValue given, ServiceSpec.Builder spec) {
    for (NetworkAttachmentConfig attachment : attachments(given)) {
      if (spec.getTask().getNetworksList().stream().anyMatch(n -> n.getTarget().equals(attachment.getTarget()))) {
        throw new UsageException("service is already attached to network " + attachment.getTarget()
            + ": also pass --network-rm to change the attachment");
      }
      spec.getTaskBuilder().addNetworks(attachment);
    }
  }

  private static void leave(OptionValue given, ServiceSpec.Builder spec) {
    Set<String> left = given.whole().stream().map(typed -> id(given.in(), typed)).collect(Collectors.toSet());
    List<NetworkAttachmentConfig> kept =
        spec.getTask().getNetworksList().stream().filter(network -> !left.contains(network.getTarget())).toList();
    spec.getTaskBuilder().clearNetworks().addAllNetworks(kept);
  }

  private static EndpointSpec.ResolutionMode mode(String text) {
    return Choice.of(text, List.of(EndpointSpec.ResolutionMode.VIP, EndpointSpec.ResolutionMode.DNSRR));
  }
}
