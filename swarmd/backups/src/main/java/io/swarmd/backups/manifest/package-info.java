/** What a backup records of its stack besides the data, and its encryption. */
package io.swarmd.backups.manifest;
