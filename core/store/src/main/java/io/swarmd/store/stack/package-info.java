/** What the deploys of stacks share with other parts of a manager. */
package io.swarmd.store.stack;
