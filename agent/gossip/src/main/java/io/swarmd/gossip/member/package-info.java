/** Membership and failure detection: the protocol of HashiCorp's memberlist (docs/reference/gossip.md, 2). */
package io.swarmd.gossip.member;
