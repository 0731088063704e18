// The password form, the login at the provider of an access policy, and what shows until the swarm is loaded.

import {messageOf, request} from '../data/api.js';
import {connection, poll} from '../data/connection.js';
import {redraw} from '../data/redraw.js';
import {fact} from '../data/state.js';
import {html} from '../lib/lit-html.js';
import {button, emptyNote, notice} from '../parts/basics.js';

/** The provider sends the browser back here. */
const redirect = location.origin + location.pathname;
export const LINK = '#link=';
let loginError = '';

/** @param {() => Promise<unknown>} step */
async function tryLogin(step) {
  loginError = '';
  await step().catch(failure => {
    loginError = messageOf(failure);
  });
  redraw();
}

/** Passes on the secret of a one-time link, or what the provider has sent the browser back with. */
export async function finishLogin() {
  if (location.hash.startsWith(LINK)) {
    const secret = location.hash.slice(LINK.length);
    history.replaceState(null, '', redirect);
    await tryLogin(async () => localStorage.setItem('key', (await request('login/link', {secret})).key));
  }
  const answer = new URLSearchParams(location.search);
  if (answer.has('state')) {
    history.replaceState(null, '', redirect + (sessionStorage.getItem('page') ?? ''));
    await tryLogin(async () =>
      localStorage.setItem('key', (await request('login/finish', {...Object.fromEntries(answer), redirect})).key));
  }
}

async function beginProviderLogin() {
  sessionStorage.setItem('page', location.hash);
  location.assign((await request('login/begin', {redirect})).url);
}

/** @param {Event} event */
function submitPassword(event) {
  event.preventDefault();
  const field = /** @type {HTMLInputElement} */ (document.getElementById('password'));
  field.select();
  tryLogin(() => request('login', {password: field.value}).then(poll));
}

function loginForm() {
  if (connection.provider) {
    return html`<p>This swarm has an access policy. Log in with your account at its provider.</p>
      ${button('Log in', () => tryLogin(beginProviderLogin), 'primary')}`;
  }
  return html`<form @submit=${submitPassword}>
    <label>Password<input id="password" type="password" autocomplete="current-password" required autofocus></label>
    <button class="primary">Log in</button></form>`;
}

function waitingText() {
  if (connection.state === 'refused') {
    return `Access denied: ${loginError || connection.why}.`;
  }
  const trouble = connection.state === 'lost' ? connection.why : fact('link').trouble;
  return trouble ? `Cannot load the swarm: ${trouble}. Retrying…` : 'Loading…';
}

export function loginScreen() {
  return html`<main class="login"><h1 class="brand"><img src="icon.svg" alt="" width="28" height="28">swarmd</h1>
    ${connection.state === 'login' ? [loginForm(), notice('critical', loginError || connection.why)] : emptyNote(waitingText())}
  </main>`;
}
