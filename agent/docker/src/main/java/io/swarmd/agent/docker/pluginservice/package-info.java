/** Runs the tasks of plugin services, which install and enable plugins of this node's Engine. */
package io.swarmd.agent.docker.pluginservice;
