/** The web UI of a swarm. It uses the services of a manager through a gRPC channel, as any client does. */
package io.swarmd.web;
