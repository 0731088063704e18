/** The leader's loop that changes nodes to their desired role. */
package io.swarmd.membership.role;
