/** The routes of secrets and configs (engine sheet, 4.5). */
package io.swarmd.dockerapi.dependency;
