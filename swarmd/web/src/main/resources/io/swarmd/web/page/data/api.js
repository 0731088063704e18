// Requests to the server.

const TIMEOUT_MILLIS = 120_000;

export class ApiError extends Error {
  /**
   * @param {string} message
   * @param {number} status 0 without a response
   * @param {boolean} provider whether users log in at the provider of an access policy
   */
  constructor(message, status, provider) {
    super(message);
    this.status = status;
    this.provider = provider;
  }
}

/** @param {unknown} failure */
export function messageOf(failure) {
  return failure instanceof Error ? failure.message : String(failure);
}

/**
 * Appends the parameters that have a value.
 *
 * @param {string} path
 * @param {Record<string, string | number | null | undefined>} params
 */
export function withParams(path, params) {
  const query = new URLSearchParams(Object.entries(params).filter(([, value]) => value).map(([key, value]) => [key, `${value}`]));
  return query.size ? `${path}${path.includes('?') ? '&' : '?'}${query}` : path;
}

/** The key of a login at the provider, or by a link. The cookie alone is no session, as other ports of this host get it too. */
function storedKey() {
  try {
    return localStorage.getItem('key');
  } catch {
    return undefined; // the browser blocks storage
  }
}

/**
 * @param {string} path below api/
 * @param {object} [body] makes it a POST
 * @returns {Promise<any>}
 */
export async function request(path, body, timeoutMillis = TIMEOUT_MILLIS) {
  const post = body && {method: 'POST', headers: {'Content-Type': 'application/json'}, body: JSON.stringify(body)};
  let response;
  let text;
  try {
    response = await fetch(withParams(`api/${path}`, {key: storedKey()}), {...post, signal: AbortSignal.timeout(timeoutMillis)});
    text = await response.text();
  } catch {
    throw new ApiError('swarmd is not responding', 0, false);
  }
  const reply = text.startsWith('{') ? JSON.parse(text) : {};
  if (!response.ok) {
    throw new ApiError(reply.message ?? `swarmd returned HTTP ${response.status}`, response.status, Boolean(reply.provider));
  }
  return reply;
}
