/** Files and folders that travel with a stack, as configs and secrets. */
package io.swarmd.model.files;
