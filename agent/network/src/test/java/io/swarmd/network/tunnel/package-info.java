/** Tests of encrypted tunnels between nodes. */
package io.swarmd.network.tunnel;
