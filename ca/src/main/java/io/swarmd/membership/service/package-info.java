/** Membership over gRPC: joining, leaving, and the remaining part of SwarmKit's Raft service. */
package io.swarmd.membership.service;
