/**
 * A swarm within a Java program.
 *
 * <pre>{@code try (Swarm swarm = Swarm.builder().managers(3).workers(2).start()) { swarm.docker().listServicesCmd().exec(); }
 * }</pre>
 *
 * <p>The public API of this package is stable: later versions keep it. It uses only types of Java, gRPC, docker-java and the
 * messages of the control API. Packages below this one are internal.
 */
package io.swarmd.embed;
