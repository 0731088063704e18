package io.swarmd.network.kernel.linux;

import io.swarmd.network.kernel.Forwarding;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.Neighbour;
import io.swarmd.network.kernel.PolicyRule;
import io.swarmd.network.kernel.Route;
import io.swarmd.network.kernel.linux.Exchange.Response;
import java.util.ArrayList;
import java.util.List;

/** A batch of changes in a namespace. A rejected change does not stop the others. The first error is thrown at the end. */
final class Change {

  private record Step(String action, KernelObject object, Request request) {}

  private final NetlinkSocket socket;
  private final Lookup lookup;
  private final List<Step> steps = new ArrayList<>();
  private final List<KernelException> failures = new ArrayList<>();

  Change(NetlinkSocket socket) {
    this.socket = socket;
    this.lookup = new Lookup(socket);
  }

  /** Removes an object. If its interface is gone, so is the object. */
  void remove(KernelObject object) {
    try {
      add("remove ", object, switch (object) {
        case Link link -> Links.remove(link, lookup);
        case LinkAddress address -> Addresses.remove(address, lookup);
        case Neighbour neighbour -> Neighbours.remove(neighbour, lookup);
        case Forwarding forwarding -> Forwardings.remove(forwarding, lookup);
        case Route route -> Routes.remove(route, lookup);
        case PolicyRule rule -> PolicyRules.remove(rule);
      });
    } catch (KernelException rejection) {
      if (rejection.errno() != Errno.ENODEV) {
        failures.add(rejection);
      }
    }
  }

  void put(KernelObject object) {
    try {
      add("put ", object, switch (object) {
        case Link link -> Links.put(link, lookup);
        case LinkAddress address -> Addresses.put(address, lookup);
        case Neighbour neighbour -> Neighbours.put(neighbour, lookup);
        case Forwarding forwarding -> Forwardings.put(forwarding, lookup);
        case Route route -> Routes.put(route, lookup);
        case PolicyRule rule -> PolicyRules.put(rule, lookup);
      });
    } catch (KernelException rejection) {
      failures.add(new KernelException("cannot put " + Descriptions.of(object) + ": " + rejection.getMessage(),
          rejection.errno()));
    }
  }

  /** Sends all changes to the kernel. */
  void commit() {
    List<Response> responses = socket.send(steps.stream().map(step -> step.request().message()).toList());
    for (int i = 0; i < responses.size(); i++) {
      Step step = steps.get(i);
      int errno = responses.get(i).errno();
      if (errno != 0 && !step.request().harmless().contains(errno)) {
        failures.add(Errno.exception(step.action() + Descriptions.of(step.object()), errno, responses.get(i).reason()));
      }
    }
    if (!failures.isEmpty()) {
      failures.stream().skip(1).forEach(failures.getFirst()::addSuppressed);
      throw failures.getFirst();
    }
  }

  private void add(String action, KernelObject object, List<Request> requests) {
    requests.forEach(request -> steps.add(new Step(action, object, request)));
  }

  /** Describes objects in messages to users. */
  private static final class Descriptions {

    private Descriptions() {}

    static String of(KernelObject object) {
      return switch (object) {
        case Link link -> "the interface " + link.name()
            + link.bridge().map(bridge -> " as a port of " + bridge).orElse("");
        case LinkAddress address -> "the address " + address.address() + "/" + address.prefixLength() + " of "
            + address.link();
        case Neighbour neighbour -> "the neighbour " + neighbour.address() + " (" + neighbour.mac() + ") of "
            + neighbour.link();
        case Forwarding forwarding -> "the forwarding of " + forwarding.mac() + " to " + forwarding.node() + " by "
            + forwarding.link();
        case Route route -> "the route to " + route.destination() + route.via().map(via -> " via " + via).orElse("")
            + " by " + route.link() + " in table " + route.table();
        case PolicyRule rule -> "the rule " + rule.priority() + " that sends marked packets from " + rule.incomingLink()
            + " to table " + rule.table();
      };
    }
  }
}
