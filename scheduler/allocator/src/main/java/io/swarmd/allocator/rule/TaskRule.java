package io.swarmd.allocator.rule;

import io.swarmd.allocator.book.AllocatedNetwork;
import io.swarmd.allocator.book.Book;
import io.swarmd.allocator.book.Claim;
import io.swarmd.allocator.book.Subject;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.model.address.AddressFamily;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.FixedAddresses;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Moves a task from NEW to PENDING when its service is allocated and the task has an address in each of its networks. It gets
 * either all addresses or none (scheduling sheet, 3.2 and 3.11).
 */
public final class TaskRule {

  private static final String MESSAGE = "pending task scheduling";

  private TaskRule() {}

  /**
   * @param service the allocated service of the task; empty for a task without one
   * @param ingress the ingress network, if there is one
   */
  public static Verdict<Task> decide(Task task, Optional<Service> service, Book book,
      Optional<AllocatedNetwork> ingress, Instant now) {
    Subject subject = new Subject(Subject.Kind.TASK, task.getId());
    Set<Claim> before = book.heldBy(subject);
    try {
      Task.Builder ready = task.toBuilder().setStatus(TaskStatus.newBuilder().setState(TaskState.PENDING)
          .setMessage(MESSAGE).setTimestamp(WireTime.timestamp(now)));
      List<NetworkAttachmentConfig> wanted = wanted(task, service, ingress);
      if (!wanted.isEmpty()) {
        ready.clearNetworks().addAllNetworks(attach(task, wanted, subject, book));
      }
      service.filter(Service::hasEndpoint).ifPresent(s -> ready.setEndpoint(s.getEndpoint()));
      return Verdict.write(ready.build());
    } catch (UnavailableException refusal) {
      book.settle(subject, before);
      return Verdict.waits(refusal.shortOf(), refusal.getMessage());
    }
  }

  /** The task, still NEW, with the reason why it waits. */
  public static Task explain(Task task, String why, Instant now) {
    // With a fixed address, each update passes through this.
    ReasonCode code = FixedAddresses.areSet(task.getServiceAnnotations()) ? ReasonCode.WAITING : ReasonCode.OTHER;
    return task.toBuilder()
        .setStatus(new TaskReason(code, why).writeTo(task.getStatus().toBuilder()).setTimestamp(WireTime.timestamp(now))).build();
  }

  private static List<NetworkAttachmentConfig> wanted(Task task, Optional<Service> service,
      Optional<AllocatedNetwork> ingress) {
    if (task.getNetworksCount() > 0) {
      return task.getNetworksList().stream().map(TaskRule::again).toList();
    }
    Stream<NetworkAttachmentConfig> ofIngress = service
        .filter(s -> NetworkTraits.needsIngress(s.getSpec().getEndpoint())).flatMap(s -> ingress).stream()
        .map(network -> NetworkAttachmentConfig.newBuilder().setTarget(network.network().getId()).build());
    List<NetworkAttachmentConfig> own = task.getSpec().getNetworksCount() > 0 ? task.getSpec().getNetworksList()
        : service.map(s -> s.getSpec().getNetworksList()).orElse(List.of());
    Map<String, NetworkAttachmentConfig> byNetwork = new LinkedHashMap<>();
    Stream.concat(ofIngress, own.stream()).forEach(config -> byNetwork.putIfAbsent(config.getTarget(), config));
    return List.copyOf(byNetwork.values());
  }

  /** The configuration that an earlier attachment was made from. */
  private static NetworkAttachmentConfig again(NetworkAttachment attachment) {
    return NetworkAttachmentConfig.newBuilder().setTarget(attachment.getNetwork().getId())
        .addAllAliases(attachment.getAliasesList()).addAllAddresses(attachment.getAddressesList())
        .putAllDriverAttachmentOpts(attachment.getDriverAttachmentOptsMap()).build();
  }

  private static List<NetworkAttachment> attach(Task task, List<NetworkAttachmentConfig> wanted, Subject subject, Book book) {
    List<NetworkAttachment> attachments = new ArrayList<>();
    for (NetworkAttachmentConfig config : wanted) {
      String id = config.getTarget();
      AllocatedNetwork network = book.network(id)
          .orElseThrow(() -> new UnavailableException(Lack.network(id), "network " + id + " is not allocated"));
      NetworkAttachment.Builder attachment = NetworkAttachment.newBuilder().setNetwork(network.network())
          .addAllAliases(config.getAliasesList()).putAllDriverAttachmentOpts(config.getDriverAttachmentOptsMap());
      List<IpAddress> fixed = takeFixed(task, network, subject, book);
      List<IpAddress> asked = fixed.isEmpty() ? asked(config, network) : fixed;
      network.families().forEach(family ->
          attachment.addAddresses(network.withPrefix(address(asked, family, network, subject, book))));
      attachments.add(attachment.build());
    }
    return attachments;
  }

  /** The previous task keeps them until it has ended, as it may still run on a node that is cut off. */
  private static List<IpAddress> takeFixed(Task task, AllocatedNetwork network, Subject subject, Book book) {
    String id = network.network().getId();
    List<IpAddress> fixed = FixedAddresses.in(network.network(), task.getServiceAnnotations());
    for (IpAddress address : fixed) {
      if (!book.take(subject, new Claim.Address(id, address))) {
        throw new UnavailableException(Lack.address(id), "waits for address " + address
            + ", which is still in use; if the node of its previous task is down, start or remove that node");
      }
    }
    return fixed;
  }

  /** The requested addresses; none in a network that each node creates itself. */
  private static List<IpAddress> asked(NetworkAttachmentConfig config, AllocatedNetwork network) {
    List<IpAddress> asked = config.getAddressesList().stream()
        .flatMap(text -> IpAddress.parse(text).or(() -> Subnet.parseAddress(text)).stream()).toList();
    Optional<IpAddress> foreign =
        asked.stream().filter(address -> !network.families().contains(address.family())).findFirst();
    if (!network.nodeLocal() && foreign.isPresent()) {
      throw new UnavailableException(Lack.NOTHING, "network " + name(network) + " has no " + foreign.get().family()
          + " addresses, but " + foreign.get() + " was requested");
    }
    return asked;
  }

  /** The first available one of the requested addresses of a family, or any address if none is requested. */
  private static IpAddress address(
      List<IpAddress> asked, AddressFamily family, AllocatedNetwork network, Subject subject, Book book) {
    String id = network.network().getId();
    List<IpAddress> wanted = asked.stream().filter(address -> address.family() == family).toList();
    Optional<IpAddress> address = wanted.isEmpty() ? book.takeAddress(subject, network, family)
        : wanted.stream().filter(one -> book.take(subject, new Claim.Address(id, one))).findFirst();
    return address.orElseThrow(() -> new UnavailableException(Lack.address(id),
        "could not find an available IP in network " + name(network)));
  }

  private static String name(AllocatedNetwork network) {
    String name = network.network().getSpec().getAnnotations().getName();
    return name.isEmpty() ? network.network().getId() : name;
  }
}
