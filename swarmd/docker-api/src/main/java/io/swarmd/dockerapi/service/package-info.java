/** Routes of services (engine sheet, 4.3). */
package io.swarmd.dockerapi.service;
