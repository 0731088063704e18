package io.swarmd.junit;

import io.swarmd.embed.Swarm;
import io.swarmd.embed.TaskRunner;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives tests a swarm in memory, as a parameter of their methods: a {@link Swarm}, its {@code DockerClient}, or the {@code
 * io.grpc.Channel} to its managers. It is started for the first test that asks for it, and closed after the last.
 *
 * <p>On a class all its tests share one swarm, those of nested classes too, unless {@link #lifecycle} says otherwise. On a method
 * the test has one of its own.
 */
@Documented
@Inherited
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(SwarmExtension.class)
public @interface WithSwarm {

  /** How many managers it has. */
  int managers() default 1;

  /** How many workers it has beside them. */
  int workers() default 0;

  /**
   * Runs the tasks: a class with a constructor without parameters. Left out, tasks count as running until they are to stop.
   * {@link SwarmExtension#of} takes a runner that is no class of its own.
   */
  Class<? extends TaskRunner> runner() default TaskRunner.class;

  /** Whether the tests of a class share one swarm, or each has its own. */
  Lifecycle lifecycle() default Lifecycle.PER_CLASS;
}
