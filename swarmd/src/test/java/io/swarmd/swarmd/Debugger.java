package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ReferenceType;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.connect.ListeningConnector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.ClassPrepareRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** Runs a JVM up to a method, where a test can kill it. The program is suspended between the calls. */
final class Debugger {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final ListeningConnector connector = Bootstrap.virtualMachineManager().listeningConnectors().stream()
      .filter(each -> each.name().equals("com.sun.jdi.SocketListen")).findFirst().orElseThrow();
  private final Map<String, Connector.Argument> settings = connector.defaultArguments();
  private VirtualMachine machine;

  /** Starts the program, suspended before its first instruction. */
  Process start(ProcessBuilder command) throws IOException {
    settings.get("localAddress").setValue("127.0.0.1");
    settings.get("timeout").setValue(Long.toString(TIMEOUT.toMillis()));
    try {
      String address = connector.startListening(settings);
      command.command().add(1, "-agentlib:jdwp=transport=dt_socket,server=n,suspend=y,address=127.0.0.1"
          + address.substring(address.lastIndexOf(':')));
      Process process = command.start();
      machine = connector.accept(settings);
      connector.stopListening(settings);
      return process;
    } catch (IllegalConnectorArgumentsException unsupported) {
      throw new IllegalStateException(unsupported);
    }
  }

  /** Continues until the next call of a method with this name. */
  void runTo(Class<?> type, String method) throws InterruptedException {
    ClassPrepareRequest loading = machine.eventRequestManager().createClassPrepareRequest();
    loading.addClassFilter(type.getName());
    loading.enable();
    machine.classesByName(type.getName()).stream().filter(ReferenceType::isPrepared).forEach(loaded -> breakIn(loaded, method));
    machine.resume();
    while (true) {
      EventSet events = machine.eventQueue().remove(TIMEOUT.toMillis());
      assertThat(events).as("a call of " + type.getSimpleName() + "." + method).isNotNull();
      for (Event event : events) {
        if (event instanceof BreakpointEvent) {
          machine.eventRequestManager().deleteAllBreakpoints();
          loading.disable();
          return;
        }
        if (event instanceof ClassPrepareEvent loaded) {
          breakIn(loaded.referenceType(), method);
          events.resume();
        }
      }
    }
  }

  private void breakIn(ReferenceType type, String name) {
    type.methodsByName(name).forEach(method -> machine.eventRequestManager().createBreakpointRequest(method.location()).enable());
  }
}
