package io.swarmd.swarmctl.command;

import io.grpc.Channel;
import io.swarmd.api.CAGrpc;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.HealthGrpc;
import io.swarmd.api.LogsGrpc;
import io.swarmd.api.WatchGrpc;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.AuditGrpc;
import io.swarmd.api.v1.BackupGrpc;
import io.swarmd.api.v1.BackupTargetsGrpc;
import io.swarmd.api.v1.CapacityGrpc;
import io.swarmd.api.v1.ImagesGrpc;
import io.swarmd.api.v1.LocalVolumesGrpc;
import io.swarmd.api.v1.ProblemsGrpc;
import io.swarmd.api.v1.RoutesGrpc;
import io.swarmd.api.v1.SwarmBackupsGrpc;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.UsageGrpc;
import io.swarmd.api.v1.VolumeBackupsGrpc;
import io.swarmd.api.v1.VolumeHomesGrpc;
import io.swarmd.api.v1.WaitingGrpc;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * I/O, clock and connection for commands.
 *
 * @param connect connects to a control socket
 * @param now the current time, for output
 * @param nanos a monotonic clock, for timeouts
 * @param pause sleeps; replaced in tests
 */
public record CommandContext(InputStream in, PrintStream out, PrintStream err, Function<String, String> environment,
    Function<String, Channel> connect, Supplier<Instant> now, LongSupplier nanos, Pause pause) {

  public interface Pause {
    void sleep(Duration span) throws InterruptedException;
  }

  CommandContext withOutput(PrintStream toOut, PrintStream toErr) {
    return new CommandContext(in, toOut, toErr, environment, connect, now, nanos, pause);
  }

  ControlGrpc.ControlBlockingStub control(String socket) {
    return ControlGrpc.newBlockingStub(connect.apply(socket)).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  WaitingGrpc.WaitingBlockingStub waiting(String socket) {
    return WaitingGrpc.newBlockingStub(connect.apply(socket));
  }

  CapacityGrpc.CapacityBlockingStub capacity(String socket) {
    return CapacityGrpc.newBlockingStub(connect.apply(socket)).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  UsageGrpc.UsageBlockingStub usage(String socket) {
    return UsageGrpc.newBlockingStub(connect.apply(socket)).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  AccessGrpc.AccessBlockingStub access(String socket) {
    return AccessGrpc.newBlockingStub(connect.apply(socket));
  }

  AuditGrpc.AuditBlockingStub audit(String socket) {
    return AuditGrpc.newBlockingStub(connect.apply(socket)).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  BackupGrpc.BackupBlockingStub backup(String socket) {
    return BackupGrpc.newBlockingStub(connect.apply(socket)).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  SwarmBackupsGrpc.SwarmBackupsBlockingStub swarmBackups(String socket) {
    return SwarmBackupsGrpc.newBlockingStub(connect.apply(socket));
  }

  ImagesGrpc.ImagesBlockingStub images(String socket) {
    return ImagesGrpc.newBlockingStub(connect.apply(socket)).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  LocalVolumesGrpc.LocalVolumesBlockingStub localVolumes(String socket) {
    return LocalVolumesGrpc.newBlockingStub(connect.apply(socket)).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  VolumeHomesGrpc.VolumeHomesBlockingStub volumeHomes(String socket) {
    return VolumeHomesGrpc.newBlockingStub(connect.apply(socket));
  }

  BackupTargetsGrpc.BackupTargetsBlockingStub backupTargets(String socket) {
    return BackupTargetsGrpc.newBlockingStub(connect.apply(socket));
  }

  ProblemsGrpc.ProblemsBlockingStub problems(String socket) {
    return ProblemsGrpc.newBlockingStub(connect.apply(socket));
  }

  VolumeBackupsGrpc.VolumeBackupsBlockingStub volumeBackups(String socket) {
    return VolumeBackupsGrpc.newBlockingStub(connect.apply(socket));
  }

  RoutesGrpc.RoutesBlockingStub routes(String socket) {
    return RoutesGrpc.newBlockingStub(connect.apply(socket));
  }

  LogsGrpc.LogsStub logs(String socket) {
    return LogsGrpc.newStub(connect.apply(socket)).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  WatchGrpc.WatchBlockingStub watch(String socket) {
    return WatchGrpc.newBlockingStub(connect.apply(socket)).withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  TaskConnectionsGrpc.TaskConnectionsBlockingV2Stub connections(String socket) {
    return TaskConnectionsGrpc.newBlockingV2Stub(connect.apply(socket));
  }

  HealthGrpc.HealthBlockingStub health(String socket) {
    return HealthGrpc.newBlockingStub(connect.apply(socket));
  }

  CAGrpc.CABlockingStub ca(String socket) {
    return CAGrpc.newBlockingStub(connect.apply(socket));
  }
}
