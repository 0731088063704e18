/** The encryption of a manager's keys on disk when the cluster is locked, in the formats of SwarmKit's tools. */
package io.swarmd.identity.lock;
