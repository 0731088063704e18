package io.swarmd.faults.machine;

import io.swarmd.testtools.engine.Output;
import java.nio.file.Path;

/** A stack with one PostgreSQL server, whose files are in {@code /srv/data}. Commands run on the manager. */
record PostgresStack(Machine manager, String name) {
  /** Packs this host's PostgreSQL into the file {@code $0}. */
  private static final String PACK = """
      cd /usr/lib/postgresql/15; programs=$(echo $PWD/bin/{postgres,initdb,psql} $PWD/lib/{plpgsql,dict_snowball}.so)
      tar -chf $0 $programs $(ldd $programs | grep -oP '\\s\\K/\\S+' | sort -u) /usr/share/postgresql/15 /usr/share/zoneinfo/UTC
      """;
  /** Makes the images pg, which has a VOLUME, and pg:plain from that archive in {@code /root/pg}. */
  private static final String IMPORT = """
      cd /root/pg; mkdir -p bin etc; install -d -m 1777 tmp; install -d -m 700 -o 70 srv/data; install -d -o 70 srv
      cp /usr/bin/busybox bin/sh; echo postgres:x:70:70::/tmp:/bin/sh > etc/passwd
      printf '#!/bin/sh -e\\n[ -e $PGDATA ] || initdb -N\\nexec postgres -k /tmp\\n' > bin/start; chmod +x bin/start
      settings=(-c 'ENV PATH=/bin:/usr/lib/postgresql/15/bin PGDATA=/srv/data/15 PGHOST=/tmp' -c 'USER 70' -c 'STOPSIGNAL SIGINT'
        -c 'CMD ["start"]')
      tar -c . | docker import "${settings[@]}" - pg:plain
      tar -c . | docker import "${settings[@]}" -c 'VOLUME /srv/data' - pg
      """;

  /** @param directory for temporary files */
  static void importImages(Machine machine, Path directory) {
    Path archive = directory.resolve("postgres.tar");
    Output.of(new ProcessBuilder("bash", "-ec", PACK, archive.toString()), new byte[0], Machine.TIMEOUT).orFail();
    machine.feed(archive, "mkdir /root/pg; tar -xC /root/pg");
    machine.run(IMPORT);
  }

  /** Writes its Compose file. The volume db keeps that many backups; with 0 it has no backups. */
  PostgresStack write(String service, String image, String mounts, int keep) {
    String labels = keep == 0 ? "" : "swarmd.backup: '@yearly', swarmd.backup.keep: '" + keep + "'";
    manager.run("""
        cat > %s.yaml << 'END'
        version: "3.8"
        services:
          %s: {image: "%s", volumes: [%s]}
        volumes:
          db: {labels: {%s}}
        END""".formatted(name, service, image, mounts, labels));
    return this;
  }

  String volume() {
    return name + "_db";
  }

  String deploy(String client) {
    return client + " stack deploy --detach -c " + name + ".yaml " + name;
  }

  /** Deploys it, and commits three rows. */
  PostgresStack start() {
    manager.run(deploy("swarmctl"));
    createTable();
    insert(3);
    return this;
  }

  void createTable() {
    manager.awaitSuccess(sql("create table orders (id int)"));
  }

  void insert(int rows) {
    manager.run(sql("insert into orders select generate_series(1, " + rows + ")"));
  }

  void awaitRows(int rows) {
    manager.awaitSuccess(sql("select count(*) from orders") + " | tee /dev/stderr | grep -x " + rows);
  }

  private String sql(String statement) {
    return "swarmctl task exec $(docker stack services --format '{{.Name}}' " + name + ").1 psql -Atc '" + statement + "'";
  }

  /** Prints a field of the tasks that should run. */
  String task(String field) {
    return "docker stack ps --no-trunc -f desired-state=running --format '{{." + field + "}}' " + name;
  }

  void awaitError(String pattern) {
    manager.awaitSuccess(task("Error") + " | tee /dev/stderr | grep '" + pattern + "'");
  }

  void replaceTask() {
    manager.run("docker service update -q --force --update-monitor 1s " + name + "_db");
  }
}
