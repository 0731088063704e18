/** The stored revisions of stacks, and the labels that configure their deploys. */
package io.swarmd.model.stack;
