package io.swarmd.swarmctl.login;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.swarmd.api.v1.IssueUserCertificateRequest;
import io.swarmd.api.v1.IssueUserCertificateResponse;
import io.swarmd.api.v1.LoginProvider;
import io.swarmd.http.OutboundClient;
import io.swarmd.model.text.PastedText;
import io.swarmd.model.time.WireTime;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Program;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.connection.ApiEndpoint;
import io.swarmd.swarmctl.connection.ClientKeys;
import io.swarmd.swarmctl.connection.DockerContext;
import io.swarmd.swarmctl.connection.DockerHost;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** {@code swarmctl login} and {@code logout} (docs/reference/teams/logins.md, 5.3). */
public final class LoginCommands {

  private static final Flag CA_CERT = Flag.text("--tlscacert",
      "file of the CA that signed the manager's certificate; it is kept for later logins");
  private static final String PATH = "/swarmd/login";

  private LoginCommands() {}

  public static Command login() {
    return Command.of("login", "Log in with the swarm's identity provider and create a docker context valid for 12 hours",
        "[host[:port]]", ArgumentRule.most(1, "login command takes at most 1 argument"),
        List.of(ProviderTokens.BROWSER, ProviderTokens.DEVICE, CA_CERT), in -> run(in, true));
  }

  public static Command logout() {
    return Command.of("logout", "Delete the key and the certificate of a login", "[host[:port]]",
        ArgumentRule.most(1, "logout command takes at most 1 argument"), List.of(), in -> run(in, false));
  }

  private static void run(Invocation in, boolean isLogin) {
    try {
      String typed = in.arguments().isEmpty() ? PastedText.trimmed(in.text("-H")) : in.argument();
      Optional<String> host = typed.isEmpty() ? Optional.empty() : Optional.of(DockerHost.normalize(typed));
      if (host.isPresent() && !host.get().startsWith(DockerHost.TCP)) {
        throw new UsageException("a unix socket needs no login: specify the TLS port of a manager, as HOST:PORT");
      }
      DockerContext context = context(in, host);
      if (isLogin) {
        login(in, context, host.orElse(context.host()));
      } else {
        logout(in, context);
      }
    } catch (FileSystemException failed) {
      throw new CommandException("cannot change the docker context: " + failed.getFile() + ": "
          + Optional.ofNullable(failed.getReason()).orElse("it is not writable"));
    } catch (IOException failed) {
      throw new CommandException(failed.getMessage());
    }
  }

  private static DockerContext context(Invocation in, Optional<String> host) throws IOException {
    Function<String, String> environment = name -> in.variable(name).orElse(null);
    String name = PastedText.trimmed(in.text(Program.CONTEXT.name()));
    if (name.isEmpty() && host.isEmpty()) {
      return DockerContext.currentLogin(environment).orElseThrow(
          () -> new UsageException("specify a manager as HOST:PORT: the current docker context was not created by a login"));
    }
    if (name.isEmpty()) {
      name = DockerContext.at(host.get(), environment).filter(DockerContext::isLogin).map(DockerContext::name)
          .orElse(URI.create(host.get()).getHost().replaceAll("[^\\w.-]+", "-").replaceAll("^-|-$", "")
              .replaceAll("^.$", "swarm-$0"));
    }
    if (!name.matches("[a-zA-Z0-9][\\w.+-]+") || name.equals("default")) {
      throw new UsageException("docker does not allow the name \"" + name + "\" for a context: give another with --context");
    }
    DockerContext context = DockerContext.named(name, environment);
    if (!context.host().isEmpty() && !context.isLogin()) {
      throw new CommandException("the docker context " + name
          + " was not created by a login: choose another name with --context");
    }
    if (context.host().isEmpty() && host.isEmpty()) {
      throw new UsageException("there is no docker context " + name + ": specify a manager as HOST:PORT");
    }
    if (!context.host().isEmpty() && !in.given(Program.CONTEXT.name()) && !context.host().equals(host.orElseThrow())) {
      throw new CommandException("the docker context " + name + " is for " + context.host() + ": give a name with --context");
    }
    return context;
  }

  private static void login(Invocation in, DockerContext context, String host) throws IOException {
    if (in.on(ProviderTokens.BROWSER.name()) && in.on(ProviderTokens.DEVICE.name())) {
      throw new UsageException("--browser and --device cannot be combined");
    }
    Path kept = context.certificates().resolve(ApiEndpoint.CA_FILE);
    String caCertificates = in.given(CA_CERT.name()) ? ApiEndpoint.readCertificates(Path.of(in.text(CA_CERT.name())))
        : Files.exists(kept) ? ApiEndpoint.readCertificates(kept) : "";
    LoginProvider provider = callLoginApi(host, caCertificates, "", LoginProvider.newBuilder()).build();
    IssueUserCertificateRequest.Builder request = ProviderTokens.get(in, provider);
    ClientKeys.NewKey key = ClientKeys.create();
    IssueUserCertificateResponse issued = callLoginApi(host, caCertificates,
        JsonFormat.printer().print(request.setCsr(key.request())),
        IssueUserCertificateResponse.newBuilder()).build();
    context.save(host, issued.getUser().getName(), Map.of(ApiEndpoint.CA_FILE, caCertificates, ApiEndpoint.KEY, key.key(),
        ApiEndpoint.CERTIFICATE, issued.getCertificate()));
    in.out().println("Logged in as " + issued.getUser().getName() + " until " + WireTime.instant(issued.getExpiresAt()) + ".");
    if (!issued.getUser().getLoginId().isEmpty()) {
      in.out().println("The swarm renews the login at the provider until then.");
    }
    in.out().println("Run 'docker context use " + context.name() + "', or give docker and swarmctl '--context " + context.name()
        + "'.");
  }

  /** @param body empty for a GET */
  private static <B extends Message.Builder> B callLoginApi(String host, String caCertificates, String body, B responseBuilder)
      throws IOException {
    String server = host.substring(DockerHost.TCP.length());
    String url = "https://" + server + PATH;
    try (OutboundClient client = OutboundClient.forManager(caCertificates)) {
      OutboundClient.Response got = body.isEmpty() ? client.get(url) : client.post(url, "application/json", body);
      if (got.status() != 200) {
        String message = DockerContext.text(DockerContext.parse(got.body()), "message");
        throw new CommandException(message.isEmpty() || message.equals("page not found") ? noLogin(server) : message);
      }
      JsonFormat.parser().ignoringUnknownFields().merge(got.body(), responseBuilder);
      return responseBuilder;
    } catch (InvalidProtocolBufferException other) {
      throw new CommandException(noLogin(server));
    } catch (IOException failed) {
      if (failed.getCause() == null || failed.getCause().getCause() == null) {
        throw failed;
      }
      String reason = OutboundClient.reason(failed);
      if (OutboundClient.isUntrusted(failed)) {
        throw new CommandException(server + ": " + reason + ": give the certificate of its CA with --tlscacert, and use a host "
            + "name that its certificate has");
      }
      // Without a provider the server rejects the handshake, and its alert may be lost when it closes the connection.
      throw new CommandException(failed.getCause().getCause() instanceof ConnectException || !body.isEmpty()
          ? "cannot reach " + server + ": " + reason : noLogin(server) + " (" + reason + ")");
    }
  }

  private static String noLogin(String server) {
    return server + " offers no login: it must be the Docker API of a manager, and the access policy needs the key oidc";
  }

  /** The context stays: docker fails when its current one is gone, and the next login needs the address and the CA. */
  private static void logout(Invocation in, DockerContext context) throws IOException {
    boolean hadKey = Files.deleteIfExists(context.certificates().resolve(ApiEndpoint.KEY));
    Files.deleteIfExists(context.certificates().resolve(ApiEndpoint.CERTIFICATE));
    in.out().println(hadKey ? "Logged out. 'docker context rm " + context.name() + "' removes the context too."
        : "Not logged in.");
  }
}
