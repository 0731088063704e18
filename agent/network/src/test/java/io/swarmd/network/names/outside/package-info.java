/** Tests of forwarding to other DNS servers. */
package io.swarmd.network.names.outside;
