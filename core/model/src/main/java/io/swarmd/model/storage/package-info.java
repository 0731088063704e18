/** Pure rules that protect the data in volumes from deploys, service updates and drains. */
package io.swarmd.model.storage;
