/** Tests of published ports. */
package io.swarmd.network.mesh;
