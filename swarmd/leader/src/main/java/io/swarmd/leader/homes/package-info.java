/** Ties the homes of local volumes to the data on their nodes. */
package io.swarmd.leader.homes;
