/** How a manager requests to join the Raft group. */
package io.swarmd.membership.join;
