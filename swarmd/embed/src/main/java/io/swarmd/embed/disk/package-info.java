/** Nodes as {@code swarmd} runs them: managers with Raft and a directory, connected over loopback. */
package io.swarmd.embed.disk;
