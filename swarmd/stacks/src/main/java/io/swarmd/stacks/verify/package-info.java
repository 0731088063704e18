/** Decides whether a new version works. */
package io.swarmd.stacks.verify;
