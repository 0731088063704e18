/** Deploys the real applications of {@code testing/applications} to a Docker Engine, while clients use them. */
package io.swarmd.interop.applications;
