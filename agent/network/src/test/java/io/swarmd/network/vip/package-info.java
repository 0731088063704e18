/** Tests of virtual IPs. */
package io.swarmd.network.vip;
