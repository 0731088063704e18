/**
 * The HTTP API of Docker Engine as far as it concerns clusters, so that the {@code docker} command works (engine sheet). It uses
 * the services of a manager through a gRPC channel.
 */
package io.swarmd.dockerapi;
