package io.swarmd.architecture.fuzz;

import io.swarmd.api.Annotations;
import io.swarmd.api.Driver;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.network.names.outside.AnswerCache;
import io.swarmd.network.names.rule.Directory;
import io.swarmd.network.names.rule.QueryContext;
import io.swarmd.network.names.rule.Rules;
import io.swarmd.network.names.rule.Verdict;
import io.swarmd.network.names.wire.Answer;
import io.swarmd.network.names.wire.Received;
import io.swarmd.network.names.wire.Received.Question;
import io.swarmd.network.state.ClusterNetworks;
import java.time.Duration;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/** Passes bytes through the DNS server, both as a task's query and as another server's response. Nothing may throw. */
final class DnsMessages {

  private static final Network NETWORK = Network.newBuilder().setId("front")
      .setDriverState(Driver.newBuilder().setName("overlay"))
      .setSpec(NetworkSpec.newBuilder().setAnnotations(Annotations.newBuilder().setName("front"))).build();
  private static final Rules RULES = rules();
  private static final Message QUERY = Message.newQuery(Record.newRecord(Name.root, Type.A, DClass.IN));

  private DnsMessages() {}

  private static Rules rules() {
    NetworksMessage.Builder state = NetworksMessage.newBuilder();
    state.addChangesBuilder().getNetworkBuilder().setNetworkId("front").setNetwork(NETWORK);
    state.addChangesBuilder().getServiceBuilder().setNetworkId("front").setServiceId("web").setName("web");
    state.addChangesBuilder().getEndpointBuilder().setNetworkId("front").setServiceId("web").setServing(true).addNames("web.1")
        .addAddresses("10.0.1.2/24").addAddresses("fd00::2/64");
    Task task = Task.newBuilder().addNetworks(NetworkAttachment.newBuilder().setNetwork(NETWORK)).build();
    return new Rules(QueryContext.of(task), true, Directory.of(ClusterNetworks.NOTHING.after(state.build())));
  }

  static byte[] answer(byte[] input) {
    if (Received.read(input) instanceof Question question) {
      return RULES.answer(question.queried()) instanceof Verdict.Known known
          ? Answer.authoritative(question, known.answers(), known.additional(), question.packetLimit())
          : Answer.failure(question);
    }
    return input.length < Header.LENGTH ? input : forward(input);
  }

  private static byte[] forward(byte[] response) {
    Question question = new Question(QUERY.toWire(), QUERY);
    AnswerCache cache = new AnswerCache(new SimulatedEnvironment(1), Duration.ofMinutes(1));
    cache.cache(question.key(), response);
    return Answer.forwarded(question, cache.find(question.key()).orElse(response), question.packetLimit());
  }
}
