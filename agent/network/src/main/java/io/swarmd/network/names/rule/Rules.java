package io.swarmd.network.names.rule;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.names.rule.QueryContext.VisibleNetwork;
import io.swarmd.network.names.rule.Verdict.Deferred;
import io.swarmd.network.names.rule.Verdict.Forward;
import io.swarmd.network.names.rule.Verdict.Known;
import io.swarmd.network.names.rule.Verdict.NoTasks;
import io.swarmd.network.names.rule.Verdict.Unresolvable;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/** Decides how to answer a query. Names resolve as in a container of Docker's swarm mode. */
public final class Rules {

  private final QueryContext context;
  private final boolean ready;
  private final Directory directory;

  /** @param ready whether virtual IPs already work for the client */
  public Rules(QueryContext context, boolean ready, Directory directory) {
    this.context = context;
    this.ready = ready;
    this.directory = directory;
  }

  /** Returns how to answer a query. */
  public Verdict answer(Record question) {
    Name queried = question.getName();
    String name = queried.toString(true).toLowerCase(Locale.ROOT);
    return switch (question.getType()) {
      case Type.PTR -> Records.reversed(queried).flatMap(address -> directory.nameOf(address, context.networks()))
          .flatMap(known -> Records.pointer(queried, known)).<Verdict>map(record -> new Known(List.of(record), List.of()))
          .orElseGet(() -> unknown(name, false));
      case Type.SRV -> PortQuestion.parse(name)
          .flatMap(port -> find(port.name()).map(found -> port(queried, port, found)))
          .orElseGet(() -> unknown(name, false));
      case Type.A, Type.AAAA -> find(name).map(found -> addresses(question, found)).orElseGet(() -> unknown(name, true));
      default -> find(name).map(found -> otherType(question.getType(), name)).orElseGet(() -> unknown(name, false));
    };
  }

  /**
   * Finds the target of a name, which may end with the name of a network. Both names may contain dots, so every split is tried,
   * with the longest member name first.
   */
  private Optional<NameTarget> find(String name) {
    Optional<NameTarget> found = directory.find(name, context.networks(), context.requester());
    for (int dot = name.lastIndexOf('.'); dot > 0 && found.isEmpty(); dot = name.lastIndexOf('.', dot - 1)) {
      String network = name.substring(dot + 1);
      List<VisibleNetwork> meant = context.networks().stream().filter(seen -> seen.name().equalsIgnoreCase(network)).toList();
      found = directory.find(name.substring(0, dot), meant, context.requester());
    }
    return found;
  }

  private Verdict addresses(Record question, NameTarget found) {
    List<IpAddress> wanted = found.addresses().stream()
        .filter(address -> address.isIpv4() == (question.getType() == Type.A)).toList();
    if (found.addresses().isEmpty()) {
      return new NoTasks();
    }
    return whenReady(found.virtual() && !wanted.isEmpty(),
        new Known(wanted.stream().map(address -> Records.address(question.getName(), address)).toList(), List.of()));
  }

  /** Delays answers with virtual IPs until their rules are written. A connection that starts earlier hangs for seconds. */
  private Verdict whenReady(boolean virtual, Verdict verdict) {
    return virtual && !ready ? new Deferred(new Unresolvable()) : verdict;
  }

  /** Answers an SRV query. Each target gets its own name if it has one. */
  private Verdict port(Name queried, PortQuestion port, NameTarget found) {
    if (found.addresses().isEmpty()) {
      return new NoTasks();
    }
    List<Record> hosts = found.addresses().stream().flatMap(address -> Records
        .name(directory.nameOf(address, context.networks()).orElse(port.name()))
        .map(host -> Records.address(host, address)).stream()).toList();
    return whenReady(found.virtual(), new Known(
        hosts.stream().map(Record::getName).distinct().map(host -> Records.service(queried, port.number(), host)).toList(),
        hosts));
  }

  /**
   * Answers queries of other types. Mail (MX) goes to the name itself, so there is no such record. Only names with dots may have
   * further records outside the cluster.
   */
  private Verdict otherType(int type, String name) {
    return type == Type.MX || !name.contains(".") || context.internalOnly()
        ? new Known(List.of(), List.of()) : new Forward();
  }

  private Verdict unknown(String name, boolean forAddresses) {
    boolean single = !name.contains(".");
    if (!context.networks().stream().allMatch(directory::knows)) {
      return new Deferred(single || context.internalOnly() || name.startsWith(NetworkNames.TASKS) ? new Unresolvable()
          : new Forward());
    }
    if (single && forAddresses && context.keepsSingleNames()) {
      return new Known(List.of(), List.of()); // the task's resolver then tries its search domains
    }
    return context.internalOnly() ? new Unresolvable() : new Forward();
  }

  /** Creates DNS records. */
  private static final class Records {

    /** The time to live in seconds. It is short, because tasks come and go. */
    private static final long TTL_SECONDS = 5;

    private Records() {}

    static Record address(Name name, IpAddress address) {
      return address.isIpv4()
          ? new ARecord(name, DClass.IN, TTL_SECONDS, ByteBuffer.allocate(4).putInt((int) address.ipv4Bits()).array())
          : new AAAARecord(name, DClass.IN, TTL_SECONDS,
              ByteBuffer.allocate(16).putLong(address.high()).putLong(address.low()).array());
    }

    static Record service(Name queried, int port, Name host) {
      return new SRVRecord(queried, DClass.IN, TTL_SECONDS, 0, 0, port, host);
    }

    static Optional<Record> pointer(Name queried, String name) {
      return name(name).map(target -> new PTRRecord(queried, DClass.IN, TTL_SECONDS, target));
    }

    /** Returns empty when the text is not a valid DNS name. */
    static Optional<Name> name(String text) {
      try {
        return Optional.of(Name.fromString(text, Name.root));
      } catch (TextParseException tooLong) {
        return Optional.empty();
      }
    }

    /** Returns the address in a reverse lookup. */
    static Optional<IpAddress> reversed(Name queried) {
      try {
        InetAddress address = ReverseMap.fromName(queried); // also accepts partial and invalid addresses
        return ReverseMap.fromAddress(address).equals(queried)
            ? IpAddress.parse(address.getHostAddress()) : Optional.empty();
      } catch (UnknownHostException noAddress) {
        return Optional.empty();
      }
    }
  }

  /**
   * A query for a port, such as {@code _8080._tcp.web}. Ports are given by number, because the {@code docker} command line cannot
   * name the ports of a service.
   *
   * @param name the member that is asked for
   */
  private record PortQuestion(int number, String name) {

    private static final Pattern FORM = Pattern.compile("_([0-9]{1,5})\\._(?:tcp|udp)\\.(.+)");
    private static final int MAX_PORT = 65_535;

    static Optional<PortQuestion> parse(String name) {
      Matcher matcher = FORM.matcher(name);
      return matcher.matches() && Integer.parseInt(matcher.group(1)) <= MAX_PORT
          ? Optional.of(new PortQuestion(Integer.parseInt(matcher.group(1)), matcher.group(2)))
          : Optional.empty();
    }
  }
}
