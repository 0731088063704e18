/** The DNS server for this node's tasks. It resolves names in the cluster's networks and forwards other queries. */
package io.swarmd.network.names;
