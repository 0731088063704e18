/** Files and directories uploaded with a stack, as configs and secrets. */
package io.swarmd.model.files;
