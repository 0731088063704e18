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
 * Injects an in-memory swarm into test method parameters: a {@link Swarm}, its {@code DockerClient}, or the {@code
 * io.grpc.Channel} to its managers. It is started for the first test that requests it, and closed after the last.
 *
 * <p>On a class, all tests share one swarm, including nested classes, unless {@link #lifecycle} says otherwise. On a method, the
 * test gets its own.
 */
@Documented
@Inherited
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(SwarmExtension.class)
public @interface WithSwarm {

  /** The number of managers. */
  int managers() default 1;

  /** The number of additional worker nodes. */
  int workers() default 0;

  /**
   * The task runner: a class with a no-argument constructor. By default, tasks count as running until they are stopped. Use
   * {@link SwarmExtension#of} to pass a runner instance.
   */
  Class<? extends TaskRunner> runner() default TaskRunner.class;

  /** Whether the tests of a class share one swarm, or each has its own. */
  Lifecycle lifecycle() default Lifecycle.PER_CLASS;
}
