/** Tests of the DNS server for this node's tasks. */
package io.swarmd.network.names;
