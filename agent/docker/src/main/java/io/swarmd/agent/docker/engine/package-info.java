/** A Docker Engine: a client, its events and its description. */
package io.swarmd.agent.docker.engine;
