/** Virtual IPs: one address for all tasks of a service. It is translated to the address of one task when a connection starts. */
package io.swarmd.network.vip;
