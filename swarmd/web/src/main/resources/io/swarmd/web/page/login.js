// The password form, and the login at the provider of an access policy.

import {ask, connect, connection} from './connection.js';
import {make, write} from './dom.js';

/** The provider sends the browser back here. */
const redirect = location.origin + location.pathname;
let failure = '';

/** Passes on what the provider has sent the browser back with, and returns to the page that was open before. */
export async function finishLogin() {
  const answer = new URLSearchParams(location.search);
  if (!answer.has('state')) {
    return;
  }
  history.replaceState(null, '', redirect + (sessionStorage.getItem('page') ?? ''));
  try {
    localStorage.setItem('key', (await ask('api/login/finish', {...Object.fromEntries(answer), redirect})).key);
  } catch (refused) {
    failure = refused.message;
  }
}

function providerLogin() {
  const refusal = make('p', {class: 'bad', role: 'alert'}, failure || connection.why);
  const button = make('button', {type: 'button', onclick: async () => {
    try {
      sessionStorage.setItem('page', location.hash);
      location.assign((await ask('api/login/begin', {redirect})).url);
    } catch (refused) {
      write(refusal, refused.message);
    }
  }}, 'Log in');
  failure = '';
  const element = make('div', {class: 'login'}, make('h1', {}, 'Log in'),
    make('p', {}, 'This swarm has an access policy. Log in with your account at its provider.'), button, refusal);
  return {title: 'Log in', element, update() {}, enter: () => button.focus()};
}

export function login() {
  if (connection.provider) {
    return providerLogin();
  }
  const password = make('input', {type: 'password', id: 'password', autocomplete: 'current-password', required: true});
  const button = make('button', {}, 'Log in');
  const refusal = make('p', {class: 'bad', role: 'alert'});
  const element = make('form', {class: 'login', onsubmit: async event => {
    event.preventDefault();
    button.disabled = true;
    write(refusal, '');
    try {
      await ask('api/login', {password: password.value});
      password.value = '';
      connect();
    } catch (refused) {
      write(refusal, refused.message);
      password.select();
    }
    button.disabled = false;
  }}, make('h1', {}, 'Log in'), make('label', {for: 'password'}, 'Password'), password, button, refusal);
  return {title: 'Log in', element, update() {}, enter: () => password.focus()};
}
