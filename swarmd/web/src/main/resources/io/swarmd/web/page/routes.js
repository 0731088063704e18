// Routes: whether each works, its certificate, and proxy metrics.

import {ask} from './connection.js';
import {cells, list, make, show, table, write} from './dom.js';
import {moment} from './words.js';

const COLUMNS = ['Route', 'Service', 'Tasks', 'Certificate', 'Requests', 'Errors', 'Response time', 'Status'];
/** Proxies report every ten seconds. */
const AGAIN_MILLIS = 5_000;

let known = [];
let trouble = '';
let asked = 0;
let isAsking = false;

/** Asks again if the last answer is old. It asks only while their page is open. */
export function followRoutes(isShown, changed) {
  if (isShown && !isAsking && !document.hidden && Date.now() - asked >= AGAIN_MILLIS) {
    isAsking = true;
    ask('api/routes').then(answer => {
      known = answer.routes;
      trouble = '';
    }, refused => {
      trouble = refused.message;
    }).finally(() => {
      isAsking = false;
      asked = Date.now();
      changed();
      setTimeout(changed, AGAIN_MILLIS);
    });
  }
}

function status(route) {
  if (route.unchecked) {
    return `Unchecked: ${route.unchecked}`;
  }
  return route.problem ? route.problem + (route.nextTry ? `; next attempt at ${moment(route.nextTry)}` : '') : 'OK';
}

function perSecond(rate) {
  return rate === undefined ? '' : `${rate.toFixed(1)}/s`;
}

export function routes() {
  const {element, body} = table(...COLUMNS);
  const note = make('p', {class: 'nothing', role: 'status'});
  return {
    title: 'Routes',
    element: make('article', {}, make('h1', {}, 'Routes'), element, note),
    update(search) {
      const shown = known.filter(route => [route.name, route.serviceName].some(text => text.toLowerCase().includes(search)));
      list(body, shown, route => `${route.name} ${route.service}`, route => {
        const row = make('tr');
        row.service = make('a', {href: `#/service/${route.service}`}, route.serviceName);
        return row;
      }, (row, route) => cells(row, COLUMNS, [route.name, row.service,
        route.target.startsWith('port') ? `${route.tasks} on ${route.target}` : route.target,
        route.expires ? `${route.issuer}, expires ${new Date(route.expires * 1000).toISOString().slice(0, 10)}` : 'none',
        perSecond(route.requests), perSecond(route.errors), route.requests ? `${route.millis} ms` : '', status(route)]));
      show(element, shown.length > 0);
      write(note, trouble ? `Cannot load routes: ${trouble}.`
        : shown.length > 0 || !asked ? '' : 'No routes. Add one with the service label swarmd.route.');
      show(note, note.textContent !== '');
    },
  };
}
