/** Checks the identity of data on a node, whatever its executor. */
package io.swarmd.agent.data;
