/** Asks managers for their release, and keeps a node away from those that are more than one release from its own. */
package io.swarmd.swarmd.release;
