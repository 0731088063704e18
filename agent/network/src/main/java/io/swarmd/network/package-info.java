/** Provides networking for a node's tasks: overlay networks, virtual IPs, names and published ports. */
package io.swarmd.network;
