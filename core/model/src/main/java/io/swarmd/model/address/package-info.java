/** Internet addresses and subnets as values, parsed without any name look-up. */
package io.swarmd.model.address;
