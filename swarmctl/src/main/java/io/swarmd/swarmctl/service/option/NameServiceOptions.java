package io.swarmd.swarmctl.service.option;

import io.swarmd.api.ContainerSpec.DNSConfig;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.address.IpAddress;
import io.swarmd.swarmctl.command.Flag;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/** Options for DNS and the hosts file of a task. */
final class NameServiceOptions {

  private static final Items<String> SERVERS = Items.texts("dns", "DNS servers",
      given -> given.readAll(NameServiceOptions::address), spec -> dns(spec).getNameserversList(),
      (spec, servers) -> change(spec).clearNameservers().addAllNameservers(servers));
  private static final Items<String> OPTIONS = Items.texts("dns-option", "DNS options (ndots:1)",
      OptionValue::whole, spec -> dns(spec).getOptionsList(),
      (spec, options) -> change(spec).clearOptions().addAllOptions(options));
  private static final Items<String> DOMAINS = Items.texts("dns-search", "DNS search domains",
      given -> given.readAll(NameServiceOptions::domain), spec -> dns(spec).getSearchList(),
      (spec, domains) -> change(spec).clearSearch().addAllSearch(domains));
  private static final Items<String> HOSTS = Items.texts("host", "hosts file entries (HOST:ADDRESS)",
      given -> given.readAll(NameServiceOptions::line), spec -> spec.getTask().getContainer().getHostsList(),
      NameServiceOptions::hosts);

  static final List<Option> CREATE = List.of(SERVERS.create(), OPTIONS.create(), DOMAINS.create(), HOSTS.create());
  static final List<Option> UPDATE = Option.all(SERVERS.update(), OPTIONS.update(), DOMAINS.update(), List.of(
      new Option(Flag.text("--host-rm", "hosts file entries to remove (HOST[:ADDRESS])"),
          NameServiceOptions::forget),
      HOSTS.addition()));

  private NameServiceOptions() {}

  private static DNSConfig dns(ServiceSpec.Builder spec) {
    return spec.getTask().getContainer().getDnsConfig();
  }

  private static DNSConfig.Builder change(ServiceSpec.Builder spec) {
    return spec.getTaskBuilder().getContainerBuilder().getDnsConfigBuilder();
  }

  private static void hosts(ServiceSpec.Builder spec, List<String> lines) {
    spec.getTaskBuilder().getContainerBuilder().clearHosts().addAllHosts(lines);
  }

  private static String address(String text) {
    return IpAddress.parse(text).map(address -> text)
        .orElseThrow(() -> new IllegalArgumentException("IP address is not correctly formatted: " + text));
  }

  private static String domain(String text) {
    if (!text.matches("\\.|[A-Za-z0-9_]([A-Za-z0-9_.-]*[A-Za-z0-9_])?\\.?")) {
      throw new IllegalArgumentException(text + " is not a valid domain");
    }
    return text;
  }

  /** Converts {@code host:address}, or the same with an equals sign, to a line of the hosts file. */
  private static String line(String text) {
    String[] parts = text.split("[:=]", 2);
    if (parts.length < 2 || parts[0].isEmpty() || parts[1].isEmpty()) {
      throw new IllegalArgumentException("bad format for add-host: \"" + text + "\" (must be HOST:ADDRESS)");
    }
    String address = parts[1].startsWith("[") && parts[1].endsWith("]")
        ? parts[1].substring(1, parts[1].length() - 1) : parts[1];
    if (!address.equals("host-gateway") && IpAddress.parse(address).isEmpty()) {
      throw new IllegalArgumentException("invalid IP address in add-host: \"" + address + "\"");
    }
    return address + " " + parts[0];
  }

  /** Removes names from lines of the hosts file, and lines without any names left. */
  private static void forget(OptionValue given, ServiceSpec.Builder spec) {
    List<String> lines = spec.getTask().getContainer().getHostsList();
    for (String typed : given.whole()) {
      Function<String, String> without = line -> without(line, typed.split("[:=]", 2));
      lines = lines.stream().map(without).filter(line -> line.indexOf(' ') > 0).toList();
    }
    hosts(spec, lines);
  }

  /** @param typed a host, and optionally the address that the line must have */
  private static String without(String line, String[] typed) {
    List<String> words = new ArrayList<>(Arrays.asList(line.split(" +")));
    if (typed.length == 1 || typed[1].equals(words.getFirst())) {
      words.subList(1, words.size()).removeIf(name -> name.equals(typed[0]));
    }
    return String.join(" ", words);
  }
}
