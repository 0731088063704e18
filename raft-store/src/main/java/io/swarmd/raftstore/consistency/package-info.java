/** Finds managers whose state differs from the majority's, and keeps them from serving and leading. */
package io.swarmd.raftstore.consistency;
