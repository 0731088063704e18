package io.swarmd.swarmd.manager;

import io.swarmd.allocator.AllocatorSettings;
import io.swarmd.api.NodeSpec;
import io.swarmd.ca.bootstrap.ClusterSettings;
import io.swarmd.dispatcher.secret.SecretProvider;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.raftstore.RaftSettings;
import io.swarmd.raftstore.sealing.LiveKeyRing;
import io.swarmd.swarmd.audit.SyslogAddress;
import io.swarmd.dockerapi.local.LocalEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The settings with which a manager is started.
 *
 * @param remote where the remote API listens, with the actual port
 * @param advertised the address that other nodes connect to
 * @param start how the log starts if there is none yet
 * @param availability whether the first manager accepts tasks
 * @param allocation ports and subnets that are not allocated while this manager leads
 * @param lateRenewal how long after the expiry of its certificate a worker may still renew it
 * @param onLocked called when the node's key, unencrypted until then, was locked
 * @param failed called when the replicated log can no longer be used
 * @param syslog where the audit log is sent too
 * @param engine takes uploaded images
 */
public record ManagerSettings(StateDirectory directory, NodeIdentity identity, LiveKeyRing keys, HostAndPort remote,
    HostAndPort advertised, Path controlSocket, RaftSettings.Start start, ClusterSettings cluster,
    NodeSpec.Availability availability, AllocatorSettings allocation, Duration lateRenewal, Runnable onLocked,
    Consumer<Throwable> failed, Optional<SyslogAddress> syslog, SecretProvider secretDrivers, LocalEngine engine) {

  /** Without secret drivers. */
  public ManagerSettings(StateDirectory directory, NodeIdentity identity, LiveKeyRing keys, HostAndPort remote,
      HostAndPort advertised, Path controlSocket, RaftSettings.Start start, ClusterSettings cluster,
      NodeSpec.Availability availability, AllocatorSettings allocation, Duration lateRenewal, Runnable onLocked,
      Consumer<Throwable> failed, Optional<SyslogAddress> syslog) {
    this(directory, identity, keys, remote, advertised, controlSocket, start, cluster, availability, allocation, lateRenewal,
        onLocked, failed, syslog, SecretProvider.NONE, LocalEngine.none());
  }

  /** Without syslog and secret drivers. */
  public ManagerSettings(StateDirectory directory, NodeIdentity identity, LiveKeyRing keys, HostAndPort remote,
      HostAndPort advertised, Path controlSocket, RaftSettings.Start start, ClusterSettings cluster,
      NodeSpec.Availability availability, AllocatorSettings allocation, Duration lateRenewal, Runnable onLocked,
      Consumer<Throwable> failed) {
    this(directory, identity, keys, remote, advertised, controlSocket, start, cluster, availability, allocation, lateRenewal,
        onLocked, failed, Optional.empty());
  }

  ManagerParts.Self self() {
    return new ManagerParts.Self(identity, advertised, allocation, lateRenewal, secretDrivers);
  }
}
