/** The stored revisions of stacks. */
package io.swarmd.model.stack;
