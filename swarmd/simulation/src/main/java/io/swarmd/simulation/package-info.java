/**
 * Simulates a swarm to show how it would behave. Hours pass in milliseconds, and the same seed gives the same run. Managers and
 * agents are the real ones; machines, network and clock are simulated.
 *
 * <pre>{@code
 * SimulatedSwarm swarm = SimulatedSwarm.withSeed(7).managers(3).workers(5).start();
 * swarm.createService("web", 10);
 * swarm.pass(Duration.ofMinutes(1));
 * swarm.kill("worker-1");
 * swarm.pass(Duration.ofMinutes(1));
 * assertThat(swarm.shortage("web")).isLessThan(Duration.ofSeconds(30));
 * }</pre>
 *
 * <p>The public classes of this package stay compatible in later versions, but the events of a seed may change. The packages
 * below this one are internal.
 */
package io.swarmd.simulation;
