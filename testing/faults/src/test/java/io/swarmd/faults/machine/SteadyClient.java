package io.swarmd.faults.machine;

import static io.swarmd.faults.machine.Laptop.LAPTOP;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;

/** Calls the shop on each server twice a second, without retries: a stateless page, and one that writes to the database. */
final class SteadyClient {

  /** Takes lines of "MICROSECONDS TEXT". A server may fail from "mN: rebooting" to "mN: ready". */
  static final String EVENTS = "/tmp/events";
  static final String NOW = "${EPOCHREALTIME/./}";
  private static final String CALLS = """
      call() {
        start=${EPOCHREALTIME/./}
        error=$(curl -fsS -m 10 -o /dev/null --cacert /srv/root.crt --connect-to ::$1: https://shop.example.com/api/$2 $3 2>&1)
        echo "$start ${EPOCHREALTIME/./} $1 $2 ${error:-ok}" | head -1
      }
      for server; do
        while [ ! -e /tmp/stop ]; do call $server version; sleep 0.5; done &
        while [ ! -e /tmp/stop ]; do call $server orders -dbook; sleep 0.5; done &
      done >> /tmp/calls
      wait
      """;

  record Call(long start, long end, String server, boolean usesDatabase, String result) {

    static Call parse(String line) {
      String[] words = line.split(" ", 5);
      return new Call(Long.parseLong(words[0]), Long.parseLong(words[1]), words[2], words[3].equals("orders"), words[4]);
    }
  }

  private SteadyClient() {}

  /** Returns the calls that failed although their server ran, and, if they need it, the database's. */
  static List<Call> failuresDuring(List<String> servers, String databaseServer, Runnable step) {
    servers.forEach(SteadyClient::awaitShop);
    final long before = orders(servers.getFirst());
    LAPTOP.run("rm -f /tmp/stop /tmp/calls; install -o me /dev/null " + EVENTS + "; cat > /srv/client << 'END'\n" + CALLS
        + "END\nsystemd-run -q --collect -u client bash /srv/client " + String.join(" ", servers));
    try {
      awaitMoreCalls(servers);
      step.run();
      awaitMoreCalls(servers);
    } finally {
      LAPTOP.awaitSuccess("touch /tmp/stop; ! systemctl is-active client");
    }
    List<Call> calls = LAPTOP.run("cat /tmp/calls").lines().map(Call::parse).toList();
    List<String> events = LAPTOP.run("cat " + EVENTS).lines().toList();
    List<Call> failed = calls.stream().filter(call -> !call.result.equals("ok")).toList();
    System.out.printf("%s%n%d of %d calls failed%n", String.join("\n", events), failed.size(), calls.size());
    servers.forEach(SteadyClient::awaitShop);
    assertThat(orders(servers.getFirst()) - before).as("the confirmed orders are kept")
        .isGreaterThan(calls.stream().filter(call -> call.usesDatabase && call.result.equals("ok")).count());
    return failed.stream().filter(call -> !wasRebooting(call.server, call, events))
        .filter(call -> !call.usesDatabase || !wasRebooting(databaseServer, call, events)).toList();
  }

  private static void awaitMoreCalls(List<String> servers) {
    String count = "$(cat /tmp/calls 2> /dev/null | wc -l)";
    LAPTOP.awaitSuccess("[ " + count + " -gt " + (Long.parseLong(LAPTOP.run("echo " + count)) + 10L * servers.size()) + " ]");
  }

  private static boolean wasRebooting(String server, Call call, List<String> events) {
    return times(events, server + ": rebooting").anyMatch(stop -> stop <= call.end
        && times(events, server + ": ready").noneMatch(ready -> stop < ready && ready < call.start));
  }

  private static LongStream times(List<String> events, String text) {
    return events.stream().filter(line -> line.endsWith(text)).mapToLong(line -> Long.parseLong(line.split(" ", 2)[0]));
  }

  static String request(String server, String page) {
    return "curl -fsS -m 10 --cacert /srv/root.crt --connect-to ::" + server + ": https://shop.example.com/api/" + page;
  }

  static void awaitShop(String server) {
    LAPTOP.awaitSuccess(request(server, "orders -dbook"));
  }

  static long orders(String server) {
    return Long.parseLong(Laptop.type("swarmctl -H ssh://root@" + server
        + " task exec shop_db.1 sh -c 'psql -At -U $POSTGRES_USER $POSTGRES_DB -c \"select count(*) from orders\"'"));
  }
}
