package io.swarmd.network.names.outside;

import io.swarmd.network.names.wire.Received.Question;
import java.util.Optional;
import org.xbill.DNS.Rcode;

/**
 * Resolves names for a task whose namespace may belong to a Docker Engine. The Engine knows the containers of its own networks,
 * mostly by dotless names, so it is queried first for those. For other names it comes last, because it would only forward them to
 * the same servers.
 *
 * @param engine the Engine's resolver for the task; a process has none, so nothing responds there
 * @param external resolves names outside the cluster
 */
public record EngineUpstream(Upstream engine, Upstream external) implements Upstream {

  @Override
  public Optional<byte[]> query(Question question) {
    if (question.queried().getName().labels() <= 2) { // including the root label
      return engine.query(question).or(() -> external.query(question));
    }
    Optional<byte[]> answer = external.query(question);
    return answer.filter(bytes -> AnswerCache.code(bytes) != Rcode.NXDOMAIN)
        .or(() -> engine.query(question)).or(() -> answer);
  }
}
