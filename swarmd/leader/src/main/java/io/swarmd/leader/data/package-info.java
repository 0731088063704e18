/** The loops that create, confirm and move homes, and the statuses of these. */
package io.swarmd.leader.data;
