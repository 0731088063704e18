/** Detects when the node is short of memory or disk space, and finds the services that use it. */
package io.swarmd.agent.pressure;
