/** Tests of members with real sockets. */
package io.swarmd.gossip.net;
