/** The image lookups that clients make before they create a service (engine sheet, section 9). */
package io.swarmd.dockerapi.image;
