/** The swarm's release, and what must not be written until it is raised. */
package io.swarmd.store.release;
