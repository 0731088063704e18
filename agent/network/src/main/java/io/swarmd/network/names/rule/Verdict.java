package io.swarmd.network.names.rule;

import java.util.List;
import org.xbill.DNS.Record;

/** The decision on how to answer a query. */
public sealed interface Verdict {

  /** The name is known. Without records, it has none of the requested type. */
  record Known(List<Record> answers, List<Record> additional) implements Verdict {}

  /** The name belongs to the cluster, but has no running tasks. */
  record NoTasks() implements Verdict {}

  /** The name is unknown. Forward the query. */
  record Forward() implements Verdict {}

  /** The name is unknown, and the query must not be forwarded. */
  record Unresolvable() implements Verdict {}

  /** Wait, because information for the answer is about to arrive. If it does not arrive in time, use the other verdict. */
  record Deferred(Verdict fallback) implements Verdict {}
}
