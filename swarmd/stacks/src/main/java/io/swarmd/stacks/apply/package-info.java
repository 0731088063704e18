/** The leader's loop that applies revisions, and undoes those that fail. */
package io.swarmd.stacks.apply;
