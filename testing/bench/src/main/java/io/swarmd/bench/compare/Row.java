package io.swarmd.bench.compare;

import io.swarmd.bench.compare.Goal.AtMost;
import io.swarmd.bench.compare.Goal.TimesAsFast;
import java.util.Locale;

/** The rows of the table, in order, with their goals. */
enum Row {
  FIRST_SERVICE("the first service of a new swarm, until its container runs", Unit.SECONDS, new TimesAsFast(1.0)),
  LATER_SERVICE("a later service, until its container runs", Unit.SECONDS, new TimesAsFast(1.5)),
  GROW("a service on an overlay network grows from 1 to 20 containers", Unit.SECONDS, new TimesAsFast(1.3)),
  REPLACE("its 20 containers are replaced", Unit.SECONDS, new TimesAsFast(1.8)),
  REMOVE("its 20 containers are removed", Unit.SECONDS, new TimesAsFast(2.5)),
  DOCKER_LISTS("`docker service ls`, `service ps` and `node ls`", Unit.SECONDS, new TimesAsFast(0.909)),
  MEMORY_BESIDE_ENGINE("memory of an idle worker; swarmd's comes on top of its Engine's", Unit.MIB, new AtMost(100)),
  IDLE_MANAGER_CPU("a manager's CPU time in the second idle minute, with ten services", Unit.SECONDS, new AtMost(0.6)),
  IDLE_WORKER_CPU("a worker's", Unit.SECONDS, new AtMost(0.6)),
  IDLE_MANAGER_MEMORY("the manager's memory then", Unit.MIB, new AtMost(200)),
  IDLE_WORKER_MEMORY("the worker's", Unit.MIB, new AtMost(160)),
  IDLE_MANAGER_CPU_RATIO("the manager's CPU time then, relative to its Engine's", Unit.RATIO, new AtMost(12)),
  IDLE_WORKER_CPU_RATIO("the worker's", Unit.RATIO, new AtMost(7)),
  IDLE_MANAGER_WAKE_UPS("the manager's wake-ups then", Unit.TIMES, new AtMost(2600)),
  IDLE_WORKER_WAKE_UPS("the worker's", Unit.TIMES, new AtMost(1400)),
  IDLE_MANAGER_ANONYMOUS("the manager's anonymous memory then", Unit.MIB, new AtMost(165)),
  IDLE_WORKER_ANONYMOUS("the worker's", Unit.MIB, new AtMost(120)),
  GROW_WITH_COPY("1 to 20 containers, after separate imports; swarmd copies the image", Unit.SECONDS, new TimesAsFast(1.0)),
  DEPLOY_UNCHANGED("ten services are deployed and waited for: nothing changed", Unit.SECONDS, new TimesAsFast(0.833)),
  DEPLOY_ONE("one changed, without the monitor period", Unit.SECONDS, new TimesAsFast(1.0)),
  DEPLOY_ALL("all changed, likewise", Unit.SECONDS, new TimesAsFast(1.0)),
  DEPLOY_FIRST("the first deploy, likewise", Unit.SECONDS, new TimesAsFast(0.833)),
  DEPLOY_DOWNTIME("downtime of a single replica during its update", Unit.SECONDS, new TimesAsFast(1.0)),
  DEPLOY_MEMORY("the daemon's memory a minute later; for Compose, the Engine's", Unit.MIB, new AtMost(220)),
  DEPLOY_REMOTE_10("extra time of an unchanged deploy over ssh with a round trip of 50 ms", Unit.SECONDS, new AtMost(1)),
  DEPLOY_REMOTE_100("the same with 100 services", Unit.SECONDS, new AtMost(1)),
  THIRD_THOUSAND("new services, one caller: third thousand of a new manager", Unit.PER_SECOND, new TimesAsFast(0.8)),
  AFTER_12000("the same after 12,000 calls", Unit.PER_SECOND, new TimesAsFast(1.2)),
  THREE_MANAGERS("the same, three warm managers", Unit.PER_SECOND, new TimesAsFast(1.0)),
  CALLERS_16("new services, 16 callers, one manager", Unit.PER_SECOND, new TimesAsFast(1.5)),
  CALLERS_64("new services, 64 callers, one manager", Unit.PER_SECOND, new TimesAsFast(2.5)),
  TASKS_1000_COLD("1,000 tasks on 100 workers, new manager", Unit.SECONDS, new TimesAsFast(1.1)),
  TASKS_1000_WARM("the same, warm manager", Unit.SECONDS, new TimesAsFast(3)),
  TASKS_10000("10,000 tasks on 100 workers, warm manager", Unit.SECONDS, new TimesAsFast(4)),
  UPDATE("rolling update of 1,000 tasks, 100 at a time", Unit.SECONDS, new TimesAsFast(5)),
  CRASH_LOOP("the leader's CPU time with one crash loop: 100,000 tasks, relative to 1,000", Unit.RATIO, new AtMost(2)),
  JOIN_COLD("100 workers join a new manager", Unit.SECONDS, new TimesAsFast(1.0)),
  JOIN_100("100 workers join a warm manager", Unit.SECONDS, new TimesAsFast(1.0)),
  JOIN_1000("1,000 workers join a warm manager", Unit.SECONDS, new TimesAsFast(1.0)),
  FAILOVER("leader killed, until the next change is accepted", Unit.SECONDS, new AtMost(1.2)),
  START("start of a manager until its node is READY", Unit.SECONDS, new AtMost(1.8)),
  MANAGER_MEMORY("memory of an idle manager", Unit.MIB, new AtMost(135)),
  WORKER_MEMORY("memory of an idle worker, swarmd without an Engine", Unit.MIB, new AtMost(100)),
  NODE_LS("list of nodes by the command line", Unit.SECONDS, new TimesAsFast(0.25)),
  TEAMS_CALLER("new services, one caller", Unit.PER_SECOND, new TimesAsFast(0.9)),
  TEAMS_CALLERS_16("new services, 16 callers", Unit.PER_SECOND, new TimesAsFast(0.9)),
  TEAMS_TASKS("1,000 tasks on 100 workers", Unit.SECONDS, new TimesAsFast(0.9)),
  TEAMS_LIST("lists of 1,000 services", Unit.PER_SECOND, new TimesAsFast(0.9)),
  MILLION_UP("1,000,000 tasks on 1,000 workers, heap of 4 GiB: until all run", Unit.SECONDS, new AtMost(240)),
  MILLION_DOWN("the same until all are gone", Unit.SECONDS, new AtMost(240)),
  MILLION_LEADS_LOST("leadership lost meanwhile", Unit.TIMES, new AtMost(0));

  final String description;
  final Unit unit;
  final Goal goal;

  Row(String description, Unit unit, Goal goal) {
    this.description = description;
    this.unit = unit;
    this.goal = goal;
  }

  /** Whether both sides need Engines for the row. */
  boolean needsContainers() {
    return compareTo(DEPLOY_REMOTE_100) <= 0;
  }

  /** Whether the row belongs to the comparison with Docker Compose. */
  boolean isDeployRow() {
    return compareTo(DEPLOY_UNCHANGED) >= 0 && compareTo(DEPLOY_REMOTE_100) <= 0;
  }

  /** Whether the row compares a policy of 20 teams with none, and is measured only on request. */
  boolean isTeamsRow() {
    return compareTo(TEAMS_CALLER) >= 0 && compareTo(TEAMS_LIST) <= 0;
  }

  /** Whether the row takes minutes and is measured only on request. */
  boolean isMillionRow() {
    return compareTo(MILLION_UP) >= 0;
  }

  /** Returns a name such as {@code third-thousand}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
