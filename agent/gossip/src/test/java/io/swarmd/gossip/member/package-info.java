/** Tests of membership and failure detection. */
package io.swarmd.gossip.member;
