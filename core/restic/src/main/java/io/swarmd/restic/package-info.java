/** Runs restic with the keys of a backup target, on managers and on workers. */
package io.swarmd.restic;
