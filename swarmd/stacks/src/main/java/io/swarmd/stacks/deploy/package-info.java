/** Turns the request of a deploy into objects, homes and a revision. */
package io.swarmd.stacks.deploy;
