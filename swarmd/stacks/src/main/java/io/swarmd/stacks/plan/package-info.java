/** Turns a request into a revision with its steps. */
package io.swarmd.stacks.plan;
