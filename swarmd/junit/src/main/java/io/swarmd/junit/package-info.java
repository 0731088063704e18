/**
 * Gives JUnit tests a running swarm.
 *
 * <pre>{@code
 * @WithSwarm(workers = 2)
 * class ReportTest {
 *   @Test
 *   void isPrintedByAllNodes(DockerClient docker) { ... }
 * }
 * }</pre>
 *
 * <p>What is public in this package is promised: later versions keep it.
 */
package io.swarmd.junit;
