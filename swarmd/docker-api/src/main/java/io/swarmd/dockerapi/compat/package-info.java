/** Translation between clients and this node's Engine when they use different versions of the API. */
package io.swarmd.dockerapi.compat;
