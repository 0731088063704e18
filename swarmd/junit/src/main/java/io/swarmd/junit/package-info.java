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
 * <p>The public API of this package is stable: later versions keep it.
 */
package io.swarmd.junit;
