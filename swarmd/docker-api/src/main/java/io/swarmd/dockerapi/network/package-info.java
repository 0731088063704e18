/** Routes of networks (engine sheet, section 11). */
package io.swarmd.dockerapi.network;
