package io.swarmd.embed;

import io.swarmd.api.Task;
import java.util.List;
import java.util.Map;

/** A running task, as its {@link TaskRunner} sees it. Created by the swarm. Thread-safe. */
public interface RunningTask {

  /** The complete task object from the managers. */
  Task task();

  /** The node it runs on, such as {@code worker-1}. */
  String node();

  /** The image that the service names; the runner decides what it means. */
  String image();

  /** The service's arguments. */
  List<String> arguments();

  /** The service's environment variables, without those that have no value. */
  Map<String, String> environment();

  /**
   * The content of a secret that the service uses.
   *
   * @param name the secret's name
   * @throws IllegalArgumentException if the service does not use it
   */
  byte[] secret(String name);

  /**
   * The content of a config that the service uses.
   *
   * @param name the config's name
   * @throws IllegalArgumentException if the service does not use it
   */
  byte[] config(String name);

  /** Writes a line, for {@code docker service logs}. The last thousand lines are kept until the task is removed. */
  void log(String line);
}
