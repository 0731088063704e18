/** The image lookups that clients make before they create a service (docs/reference/engine/docker-commands.md, section 9). */
package io.swarmd.dockerapi.image;
