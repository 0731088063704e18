// Polls the manager for changes while the page is visible. A stream would hold one of the six connections that a browser allows
// for all its tabs.

import {ApiError, messageOf, request, withParams} from './api.js';
import {now} from './format.js';
import {redraw} from './redraw.js';
import {dropAllResources} from './resource.js';
import {applyMessage, fact, isLoaded, swarm} from './state.js';

/** @import {Rights, User} from './types.js' */

const POLL_MILLIS = 700;
const LOADING_POLL_MILLIS = 60;
/** A server that hangs must not leave the page looking live. */
const POLL_TIMEOUT_MILLIS = 8000;

/**
 * @type {{state: 'connecting' | 'live' | 'lost' | 'login' | 'refused', updated: number, provider: boolean, why: string,
 *   user?: User, rights?: Rights}}
 */
export const connection = {state: 'connecting', updated: 0, provider: false, why: ''};

let position = '';
let timer = 0;
let isPolling = false;

async function receive() {
  const reply = await request(withParams('changes', {after: position}), undefined, POLL_TIMEOUT_MILLIS);
  if (reply.whole) {
    // The user's rights may have changed.
    dropAllResources();
  }
  for (const message of reply.messages) {
    applyMessage(message, reply.whole);
  }
  position = reply.position;
  Object.assign(connection, {state: 'live', updated: now(), user: reply.user, rights: reply.rights});
}

/** @param {unknown} failure */
function disconnect(failure) {
  connection.why = messageOf(failure);
  if (!(failure instanceof ApiError) || (failure.status !== 401 && failure.status !== 403)) {
    connection.state = 'lost';
    return;
  }
  applyMessage({}, true);
  position = '';
  Object.assign(connection, {
    state: failure.status === 401 || failure.provider ? 'login' : 'refused', provider: failure.provider,
    why: failure.status === 403 ? failure.message : '', user: undefined, rights: undefined,
  });
}

/** Polls at once, and then regularly. */
export async function poll() {
  if (isPolling || document.hidden) {
    return;
  }
  clearTimeout(timer);
  isPolling = true;
  await receive().catch(disconnect);
  isPolling = false;
  redraw();
  if (connection.state === 'live' || connection.state === 'lost') {
    const isLoading = connection.state === 'live' && !fact('link').trouble && !(isLoaded() && swarm.swarm.has('status'));
    timer = setTimeout(poll, isLoading ? LOADING_POLL_MILLIS : POLL_MILLIS);
  }
}
