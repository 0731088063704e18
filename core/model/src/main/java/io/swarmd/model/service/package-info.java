/** Options and modes of services. */
package io.swarmd.model.service;
