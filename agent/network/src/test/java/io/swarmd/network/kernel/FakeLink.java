package io.swarmd.network.kernel;

import java.util.Optional;

/** An interface in memory, with its state and its peer or VXLAN settings. */
record FakeLink(Link link, boolean up, Optional<FakeNamespace> otherPlace, String otherName, Optional<Vxlan> vxlan) {

  FakeLink with(Link put) {
    return new FakeLink(
        new Link(link.name(), put.mtu() == 0 ? link.mtu() : put.mtu(), put.mac().or(link::mac), put.bridge()),
        true, otherPlace, otherName, vxlan);
  }

  FakeLink named(String name) {
    return new FakeLink(new Link(name, link.mtu(), link.mac(), link.bridge()), up, otherPlace, otherName, vxlan);
  }

  FakeLink withOtherNamed(String name) {
    return new FakeLink(link, up, otherPlace, name, vxlan);
  }

  /** Returns the interface that an object depends on, or an empty string when it needs none. */
  static String nameIn(KernelObject object) {
    return switch (object) {
      case Link link -> link.name();
      case LinkAddress address -> address.link();
      case Neighbour neighbour -> neighbour.link();
      case Forwarding forwarding -> forwarding.link();
      case Route route -> route.link();
      case PolicyRule rule -> "";
    };
  }
}
