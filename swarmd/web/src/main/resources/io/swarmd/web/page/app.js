// Draws the page of the current URL.

import {closeDialog, drawDialog} from './actions/dialog.js';
import {messageOf} from './data/api.js';
import {poll} from './data/connection.js';
import {currentLocation} from './data/location.js';
import {onRedraw, redraw} from './data/redraw.js';
import {dropUnusedResources} from './data/resource.js';
import {fact, isLoaded} from './data/state.js';
import {render} from './lib/lit-html.js';
import {logsPage, timelinePage} from './pages/history.js';
import {LINK, finishLogin, loginScreen} from './pages/login.js';
import {networksPage} from './pages/networks.js';
import {nodePage, nodesPage} from './pages/nodes.js';
import {overviewPage} from './pages/overview.js';
import {routesPage} from './pages/routes.js';
import {secretsPage} from './pages/secrets.js';
import {servicePage} from './pages/service.js';
import {servicesPage, stackPage} from './pages/services.js';
import {taskPage} from './pages/task.js';
import {volumePage, volumesPage} from './pages/volumes.js';
import {notice} from './parts/basics.js';
import {pageFrame} from './parts/frame.js';
import {pageWith} from './parts/heading.js';
import {openSearch} from './parts/search.js';

/** @import {Page} from './data/types.js' */

/** @type {Map<string, (name: string) => Page>} */
const PAGES = new Map(Object.entries({
  services: servicesPage, service: servicePage, stack: stackPage, task: taskPage, timeline: timelinePage,
  logs: logsPage, nodes: nodesPage, node: nodePage, routes: routesPage, volumes: volumesPage, volume: volumePage,
  networks: networksPage, secrets: secretsPage,
}));

let shownObject = '';

/** @returns {Page} */
function currentPage() {
  const {page, name} = currentLocation();
  try {
    return (PAGES.get(page) ?? overviewPage)(name);
  } catch (failure) {
    console.error(failure);
    return pageWith('Page error', {}, notice('critical', `${messageOf(failure)}. Reload the page.`));
  }
}

function draw() {
  if (isLoaded()) {
    const {title, content} = currentPage();
    document.title = `${title} · ${fact('page').host}`;
    render(pageFrame(content), document.body);
    drawDialog();
  } else {
    document.title = 'swarmd';
    closeDialog();
    render(loginScreen(), document.body);
  }
  dropUnusedResources();
}

/** Another tab of the same object keeps the focus and the scroll position. */
function onNavigation() {
  const {page, name} = currentLocation();
  if (shownObject !== `${page}/${name}`) {
    shownObject = `${page}/${name}`;
    scrollTo(0, 0);
    document.querySelector('main')?.focus({preventScroll: true});
  }
  closeDialog();
  redraw();
}

/** @param {KeyboardEvent} event */
function onShortcut(event) {
  const hasModifier = event.ctrlKey || event.metaKey;
  const isSlash = event.key === '/' && !hasModifier && !document.activeElement?.matches('input, textarea, select');
  if (!isLoaded() || document.querySelector('dialog') || !(isSlash || (hasModifier && event.key === 'k'))) {
    return;
  }
  event.preventDefault();
  const filter = document.getElementById('filter');
  if (isSlash && filter) {
    filter.focus();
  } else {
    openSearch();
  }
}

onRedraw(draw);
addEventListener('hashchange', () => location.hash.startsWith(LINK) ? location.reload() : onNavigation());
addEventListener('keydown', onShortcut);
document.addEventListener('visibilitychange', poll);
onNavigation();
finishLogin().then(poll);
