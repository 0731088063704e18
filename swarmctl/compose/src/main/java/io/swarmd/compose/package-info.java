/**
 * Reads Compose files, as {@code docker compose} does:
 *
 * <pre>{@code
 * ComposeRequest request = new ComposeRequest(Path.of("").toAbsolutePath(), Path.of("compose.yaml")).withName("shop");
 * Project project = Project.read(request, FileAccess.local(), System.getenv());
 * }</pre>
 */
package io.swarmd.compose;
