/** Replaces a manager's Raft store that is damaged, missing, rolled back or diverged. */
package io.swarmd.swarmd.repair;
