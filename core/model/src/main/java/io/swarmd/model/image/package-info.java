/** Names of images, and logins for registries. */
package io.swarmd.model.image;
