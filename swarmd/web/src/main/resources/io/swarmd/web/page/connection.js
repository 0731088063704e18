// The event stream from the manager. It reconnects where it broke off, and pauses while the page is hidden.

import {take} from './swarm.js';

const AGAIN_MILLIS = 1000;
/** A server that hangs must not leave the page looking live. */
const ANSWER_MILLIS = 5000;
const SILENCE_MILLIS = 25_000;
const HIDDEN_MILLIS = 60_000;

/**
 * The state of the connection: live, lost (since when), full, or closed for users without a login. Under an access
 * policy it has the user, and whether the login is at the provider.
 */
export const connection = {state: 'first', since: Date.now() / 1000};

let source;
let position = '';
let lastSign = 0;
let hidden;
let changed = () => {};

/** Adds the key of a login at the provider. The cookie alone is no session, as other ports of this host get it too. */
export function withKey(path) {
  const key = storedKey();
  return key ? `${path}${path.includes('?') ? '&' : '?'}key=${key}` : path;
}

function storedKey() {
  try {
    return localStorage.getItem('key');
  } catch {
    return undefined; // the browser blocks storage
  }
}

function become(state) {
  if (connection.state !== state) {
    connection.state = state;
    connection.since = Date.now() / 1000;
    changed();
  }
}

function receive(event, isWhole) {
  lastSign = Date.now();
  if (event.lastEventId) {
    position = event.lastEventId;
  }
  if (isWhole !== undefined) {
    take(JSON.parse(event.data), isWhole);
    changed();
  }
  become('live');
}

function disconnect() {
  source?.close();
  source = undefined;
}

/** Drops what was shown: this user may no longer see it. */
function shutOut(status, reply) {
  disconnect();
  forget();
  connection.provider = Boolean(reply.provider);
  connection.why = status === 403 ? reply.message : '';
  become(status === 401 || reply.provider ? 'login' : 'refused');
}

function forget() {
  take({}, true);
  position = '';
  connection.user = undefined;
  changed();
}

/** Finds out why a stream was refused, as browsers do not say it. */
async function askWhy() {
  try {
    const answer = await fetch(withKey('api/admitted'), {signal: AbortSignal.timeout(ANSWER_MILLIS)});
    if (answer.status === 401 || answer.status === 403) {
      shutOut(answer.status, await answer.json());
      return;
    }
  } catch {
    // Handled below, like any other error.
  }
  if (connection.state !== 'first' || Date.now() / 1000 - connection.since > 3) {
    become('lost');
  }
  setTimeout(() => source || document.hidden || connect(), AGAIN_MILLIS);
}

export function connect() {
  disconnect();
  lastSign = Date.now();
  source = new EventSource(withKey(`api/live?after=${encodeURIComponent(position)}`));
  let user;
  source.addEventListener('user', event => {
    user = JSON.parse(event.data);
  });
  source.addEventListener('whole', event => {
    connection.user = user;
    receive(event, true);
  });
  source.addEventListener('again', () => {
    forget();
    connect();
  });
  source.addEventListener('changes', event => receive(event, false));
  source.addEventListener('sign', event => receive(event));
  source.addEventListener('full', () => {
    disconnect();
    become('full');
  });
  source.addEventListener('error', () => {
    disconnect();
    askWhy();
  });
}

/** Connects, and calls back after each change. */
export function start(onChange) {
  changed = onChange;
  connect();
  setInterval(() => {
    if (source && Date.now() - lastSign > SILENCE_MILLIS) {
      become('lost');
      connect();
    }
  }, AGAIN_MILLIS);
  document.addEventListener('visibilitychange', () => {
    clearTimeout(hidden);
    if (document.hidden) {
      hidden = setTimeout(disconnect, HIDDEN_MILLIS);
    } else if (!source && !['login', 'refused'].includes(connection.state)) {
      connect();
    }
  });
}

/** Sends a request; throws the manager's error text. */
export async function ask(path, body) {
  let answer;
  try {
    answer = await fetch(withKey(path), body && {method: 'POST', headers: {'Content-Type': 'application/json'},
      body: JSON.stringify(body)});
  } catch {
    throw new Error('swarmd is not responding');
  }
  const text = await answer.text();
  const reply = text.startsWith('{') ? JSON.parse(text) : {};
  if (answer.status === 401 && !path.startsWith('api/login')) {
    shutOut(answer.status, reply);
  }
  if (!answer.ok) {
    throw new Error(reply.message ?? `swarmd returned HTTP ${answer.status}`);
  }
  return reply;
}
