/** Data on the disks of nodes: which mounts have it, their homes, and the rules that keep it safe. */
package io.swarmd.model.data;
