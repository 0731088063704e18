package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A request to send to the Engine for a client.
 *
 * @param target path and query
 * @param length of the body; -1 when it is not known in advance
 * @param responseMapper converts a successful response for the client; empty when it stays the same
 */
record EngineRequest(String target, InputStream body, long length, Optional<UnaryOperator<JsonNode>> responseMapper) {}
