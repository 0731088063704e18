/** {@code swarmd check}: what a machine lacks as a node, and what will get in the way. */
package io.swarmd.swarmd.check;
