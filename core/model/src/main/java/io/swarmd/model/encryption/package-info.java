/** Which traffic between nodes is encrypted by default. */
package io.swarmd.model.encryption;
