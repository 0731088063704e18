// Shows the page for the current URL, and updates it at most once per frame.

import {onScheme} from './colors.js';
import {connection, start} from './connection.js';
import {list, make, set, show, write} from './dom.js';
import {find} from './facts.js';
import {events} from './events.js';
import {home} from './home.js';
import {finishLogin, login} from './login.js';
import {node} from './node.js';
import {names} from './names.js';
import {networks} from './networks.js';
import {followRoutes, routes} from './routes.js';
import {service} from './service.js';
import {services} from './services.js';
import {fact, isKnown} from './swarm.js';
import {followUsage} from './usage.js';
import {userLine} from './user.js';
import {volumes} from './volumes.js';
import {clock} from './words.js';

const PAGES = {
  '': ['Swarm', home], 'services': ['Services', services], 'routes': ['Routes', routes], 'networks': ['Networks', networks],
  'volumes': ['Volumes', volumes], 'names': ['Secrets', names], 'events': ['Events', events],
};
const THINGS = {node, service};
/** Updates ages even without changes. */
const AGES_MILLIS = 10_000;

const main = document.getElementById('main');
const search = document.getElementById('search');
const nav = document.getElementById('nav');
const banners = document.getElementById('banners');
const link = document.getElementById('link');
const updateUser = userLine(document.getElementById('user'));

let page;
let shown;
let shownUser;
let frame = 0;
let fault = '';

function wanted() {
  if (connection.state === 'login') {
    return connection.provider ? 'provider' : 'login';
  }
  return isKnown() ? location.hash.replace(/^#\/?/, '') : 'empty';
}

/** Until the swarm is loaded, the page says what it is waiting for. */
function empty() {
  const text = make('p', {class: 'nothing'});
  return {
    title: 'swarmd',
    element: text,
    update() {
      write(text, fact('link').trouble ? `Cannot load the swarm: ${fact('link').trouble}.`
        : connection.state === 'refused' ? `Access denied: ${connection.why}.`
          : connection.state === 'lost' ? 'swarmd is not responding. Retrying…' : 'Loading…');
    },
  };
}

function pageOf(name) {
  const [kind, id] = name.split('/');
  if (connection.state === 'login') {
    return login();
  }
  return name === 'empty' ? empty() : THINGS[kind] && id ? THINGS[kind](id) : (PAGES[kind] ?? PAGES[''])[1]();
}

function banner() {
  const since = clock(connection.since);
  const all = fault ? [`Page error: ${fault}. Some data may be missing. Reload the page.`] : [];
  if (connection.state === 'lost' && isKnown()) {
    all.push(`Disconnected from swarmd on ${fact('page').host} since ${since}; reconnecting. `
      + 'Showing the last known state.');
  }
  if (connection.state === 'full') {
    all.push('Too many browsers are connected to this manager. Close one, or use another manager.');
  }
  if (isKnown() && fact('link').trouble) {
    all.push(`This manager is not responding: ${fact('link').trouble}. The data may be out of date.`);
  } else if (isKnown() && fact('managers').trouble) {
    all.push(`No leader: ${fact('managers').trouble}. Tasks keep running, but none is replaced and nothing `
      + 'can be changed.');
  }
  return all;
}

function update() {
  frame = 0;
  find();
  const name = wanted();
  if (name !== shown || JSON.stringify(connection.user) !== shownUser) {
    shownUser = JSON.stringify(connection.user);
    page?.leave?.();
    page = pageOf(name);
    main.replaceChildren(page.element);
    if (shown !== undefined && shown !== 'empty') {
      scrollTo(0, 0);
      main.focus({preventScroll: true});
    }
    shown = name;
    page.enter?.();
    followUsage(page.usage, soon);
  }
  if (connection.state === 'live') {
    followRoutes(name === 'routes', soon);
  }
  try {
    page.update(search.value.trim().toLowerCase());
  } catch (broken) {
    fault = broken.message;
    console.error(broken);
  }
  document.title = fact('page').host ? `${page.title} · ${fact('page').host}` : 'swarmd';
  list(nav, isKnown() ? Object.entries(PAGES) : [], ([key]) => key, ([key, [title]]) => make('a', {href: `#/${key}`}, title),
    (element, [key]) => set(element, 'aria-current', key === name.split('/')[0] && 'page'));
  show(search, isKnown() && name !== 'login');
  list(banners, banner(), text => text, text => make('p', {class: 'banner'}, text));
  updateUser();
  write(link, connection.state === 'live' ? 'live' : connection.state === 'first' ? '' : 'not live');
  link.className = `link ${connection.state}`;
}

function soon() {
  frame ||= requestAnimationFrame(update);
}

search.addEventListener('input', soon);
addEventListener('hashchange', () => {
  search.value = '';
  soon();
});
addEventListener('resize', soon);
addEventListener('keydown', event => {
  if (event.key === '/' && !event.target.matches('input') && !event.ctrlKey && !event.metaKey && !event.altKey) {
    event.preventDefault();
    search.focus();
  } else if (event.key === 'Escape' && event.target === search) {
    search.value = '';
    soon();
  }
});
onScheme(soon);
setInterval(soon, AGES_MILLIS);
soon();
finishLogin().then(() => start(soon));
