// The sidebar and the banners around each page.

import {dialogButtons, openDialog} from '../actions/dialog.js';
import {request} from '../data/api.js';
import {connection, poll} from '../data/connection.js';
import {exactTime} from '../data/format.js';
import {currentLocation, href} from '../data/location.js';
import {redraw} from '../data/redraw.js';
import {fact, index, problems, statusOf} from '../data/state.js';
import {html, nothing} from '../lib/lit-html.js';
import {button, notice, statusDot, when} from './basics.js';
import {icon} from './icons.js';
import {openSearch} from './search.js';
import {attempt, toastView} from './toast.js';

/** @import {User} from '../data/types.js' */
/** @import {IconName} from './icons.js' */

/** @type {{page: string, title: string, symbol: IconName, also?: string[]}[]} */
const MENU = [
  {page: '', title: 'Overview', symbol: 'overview'},
  {page: 'services', title: 'Services', symbol: 'services', also: ['service', 'task']},
  {page: 'timeline', title: 'Timeline', symbol: 'timeline'},
  {page: 'logs', title: 'Logs', symbol: 'logs'},
  {page: 'nodes', title: 'Nodes', symbol: 'nodes', also: ['node']},
  {page: 'routes', title: 'Routes', symbol: 'routes'},
  {page: 'volumes', title: 'Volumes', symbol: 'volumes', also: ['volume']},
  {page: 'networks', title: 'Networks', symbol: 'networks'},
  {page: 'secrets', title: 'Secrets', symbol: 'secrets'},
];

/** On a phone. */
let isMenuOpen = false;

/** @param {boolean} isOpen */
function setMenu(isOpen) {
  isMenuOpen = isOpen;
  redraw();
}

function menu() {
  const {page, name} = currentLocation();
  const open = problems();
  const current = (/** @type {unknown} */ isCurrent) => (isCurrent ? 'page' : nothing);
  return html`<nav aria-label="Pages" @click=${() => setMenu(false)}>
    ${MENU.map(item => html`<a href=${href(item.page)} aria-current=${current(item.page === page || item.also?.includes(page))}>
      ${icon(item.symbol)}<span>${item.title}</span>
      ${when(!item.page && open.length, () => html`<b class="badge ${open[0].level}">${open.length}</b>`)}</a>`)}
    ${when(index().stacks.size, () => html`<p>Stacks</p>`)}
    ${[...index().stacks.keys()].map(stack => html`<a href=${href('stack', stack)}
      aria-current=${current(page === 'stack' && name === stack)}>
      ${icon('stack')}<span>${stack}</span>${statusDot(statusOf('stack', {name: stack}))}</a>`)}
  </nav>`;
}

/** @param {User} user */
function userLine(user) {
  const roles = [user.admin && 'admin', user.operator && 'operator', user.viewer && 'viewer',
    ...user.teams.map(team => `team ${team}`)];
  return html`<p><b>${user.name}</b> ${roles.filter(role => role).join(', ')}</p>`;
}

function session() {
  const {state, user, rights} = connection;
  const isLive = state === 'live';
  const logOut = () => attempt(request('logout', {}).then(poll));
  const explainRights = () => openDialog('Permissions', () => html`<p>${rights?.why}</p>${dialogButtons()}`);
  return html`<div class="session">${user && userLine(user)}
    <p><i class="dot ${isLive ? 'ok' : 'critical'}"></i> ${isLive ? 'Connected to' : 'Disconnected from'} ${fact('page').host}</p>
    ${when(rights?.why, () => button(rights?.change ? 'Limited access' : 'Read-only', explainRights, 'small'))}
    ${when(user?.session ?? fact('page').login, () => button('Log out', logOut, 'small'))}
  </div>`;
}

function connectionProblem() {
  if (connection.state === 'lost') {
    return `Disconnected: ${connection.why}. Showing the state of ${exactTime(connection.updated)}; reconnecting.`;
  }
  if (fact('link').trouble) {
    return `This manager is not responding: ${fact('link').trouble}. The data may be out of date.`;
  }
  if (fact('managers').trouble) {
    return `No leader: ${fact('managers').trouble}. Tasks keep running, but nothing can be changed.`;
  }
  return fact('status').trouble && `The status is incomplete: ${fact('status').trouble}.`;
}

/** @param {unknown} content */
export function pageFrame(content) {
  return html`<header class="sidebar ${isMenuOpen ? 'open' : ''}">
      <button type="button" class="skip" @click=${() => document.querySelector('main')?.focus()}>Skip to content</button>
      <a class="brand" href="#/"><img src="icon.svg" alt="" width="20" height="20">swarmd</a>
      <button type="button" class="search" aria-keyshortcuts="Control+K" @click=${openSearch}>
        ${icon('search')}Search<kbd class="wide">Ctrl K</kbd></button>
      <button type="button" class="menu" aria-expanded=${isMenuOpen} @click=${() => setMenu(!isMenuOpen)}>
        ${icon('menu')}Menu</button>
      ${menu()}${session()}
    </header>
    <main tabindex="-1">${notice('critical', connectionProblem())}${content}${toastView()}</main>`;
}
