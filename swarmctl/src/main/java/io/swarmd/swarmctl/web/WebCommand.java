package io.swarmd.swarmctl.web;

import io.swarmd.api.v1.ReadObjectsRequest;
import io.swarmd.api.v1.ReplicaGrpc;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.connection.DockerHost;
import io.swarmd.web.ClientPage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** {@code web}: serves the web UI on loopback until it is interrupted. */
public final class WebCommand {

  private static final int MAX_PORT = 65_535;
  private static final Flag PORT = Flag.unsigned("--port", "", "local port; without it, any free port");
  private static final Flag NO_BROWSER = Flag.toggle("--no-browser", "only print the link");

  private WebCommand() {}

  public static Command command() {
    return Command.of("web", "Open the web UI on this machine, with your rights", "",
        ArgumentRule.none("web command takes no arguments"), List.of(NO_BROWSER, PORT), WebCommand::run);
  }

  private static void run(Invocation in) {
    long port = in.given(PORT.name()) ? in.number(PORT.name()) : 0;
    if (port < 0 || port > MAX_PORT) {
      throw PORT.refusal(in.text(PORT.name()), "must be at most " + MAX_PORT);
    }
    // Errors and prompts of ssh belong on the terminal. This call needs a role, but no leader.
    ReplicaGrpc.newBlockingStub(in.channel()).readObjects(ReadObjectsRequest.getDefaultInstance()).forEachRemaining(_ -> { });
    String name = in.dockerHost().filter(host -> !host.isUnix()).map(DockerHost::address).orElse("this machine");
    try (ClientPage page = ClientPage.start(in.channel(), name, (int) port)) {
      in.err().println("This link opens the web UI once, in one browser. Press Ctrl-C to stop.");
      in.out().println(page.link());
      in.out().flush();
      if (!in.on(NO_BROWSER.name())) {
        DefaultBrowser.open(in, page.link());
      }
      new CountDownLatch(1).await();
    } catch (IOException taken) {
      throw new CommandException(taken.getMessage());
    } catch (InterruptedException interrupted) {
      throw CommandException.interrupted();
    }
  }
}
