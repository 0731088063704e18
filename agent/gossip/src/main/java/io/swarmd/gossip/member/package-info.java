/** Membership and failure detection: the protocol of HashiCorp's memberlist (gossip sheet, 2). */
package io.swarmd.gossip.member;
