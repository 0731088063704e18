package io.swarmd.swarmd.swarmmode;

import io.swarmd.dockerapi.swarm.NodeLife.Founding;
import io.swarmd.dockerapi.swarm.NodeLife.Joining;
import java.util.ArrayList;
import java.util.List;

/** Converts requests of {@code docker swarm init} and {@code join} into flags of the daemon. */
final class RequestFlags {

  private RequestFlags() {}

  /** @param addresses the listen and advertised addresses, also as flags */
  static List<String> of(Founding founding, List<String> addresses) {
    List<String> flags = new ArrayList<>(addresses);
    founding.addressPools().forEach(pool -> flags.addAll(List.of("--default-addr-pool", pool)));
    if (founding.subnetSize() != 0) {
      flags.addAll(List.of("--default-addr-pool-mask-length", Integer.toString(founding.subnetSize())));
    }
    if (founding.dataPathPort() != 0) {
      flags.addAll(List.of("--data-path-port", Integer.toString(founding.dataPathPort())));
    }
    if (founding.autolock()) {
      flags.add("--autolock");
    }
    if (founding.forceNewCluster()) {
      flags.add("--force-new-cluster");
    }
    founding.restore().ifPresent(backup -> flags.addAll(List.of("--restore", backup.file(), "--restore-key", backup.key(),
        "--restore-drill=" + backup.isDrill(), "--restore-open=" + backup.isOpen())));
    flags.addAll(availability(founding.availability()));
    return flags;
  }

  static List<String> of(Joining joining, List<String> addresses) {
    List<String> flags = new ArrayList<>(addresses);
    flags.addAll(List.of("--join-addr", AddressFlags.withPort(joining.managers().getFirst()),
        "--join-token", joining.token()));
    flags.addAll(availability(joining.availability()));
    return flags;
  }

  private static List<String> availability(String word) {
    return word.isEmpty() ? List.of() : List.of("--availability", word);
  }
}
