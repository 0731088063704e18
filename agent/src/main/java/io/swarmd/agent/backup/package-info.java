/** Keeps the files of backup targets that are directories of this node. */
package io.swarmd.agent.backup;
