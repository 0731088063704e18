/** Keeps the files of backup targets that are folders of this node. */
package io.swarmd.agent.backup;
