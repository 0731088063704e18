/** {@code swarmd check}: finds what a machine lacks to be a node, and what would interfere. */
package io.swarmd.swarmd.check;
