/** The managers as the replicated log sees them. Lets membership code change the Raft group without depending on Raft. */
package io.swarmd.store.group;
