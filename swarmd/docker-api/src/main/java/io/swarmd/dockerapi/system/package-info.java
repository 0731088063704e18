/** Routes with which clients begin: ping, versions and the state of this node. */
package io.swarmd.dockerapi.system;
