// The URL holds the page, its filters and its time range: #/PAGE/NAME/TAB?PARAMS.

import {withParams} from './api.js';
import {now} from './format.js';
import {redraw} from './redraw.js';

/**
 * @typedef {{name: string, since: number, until?: number}} TimeRange it ends now unless it has an end
 */

export const RANGES = new Map([['15m', 900], ['1h', 3600], ['6h', 21_600], ['24h', 86_400], ['7d', 604_800]]);

/** @param {string} text */
function decode(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text; // typed with a bare percent sign
  }
}

export function currentLocation() {
  const [path, query] = location.hash.replace(/^#\/?/, '').split('?');
  const [page = '', name = '', tab = ''] = path.split('/').map(decode);
  return {path, page, name, tab, params: Object.fromEntries(new URLSearchParams(query))};
}

/** @param {string} name */
export function param(name) {
  return currentLocation().params[name] ?? '';
}

/** @param {Record<string, string | number>} changes an empty value removes the parameter */
export function setParams(changes) {
  const {path, params} = currentLocation();
  history.replaceState(null, '', withParams(`#/${path}`, {...params, ...changes}));
  redraw();
}

/** @param {...string} parts */
export function href(...parts) {
  return `#/${parts.filter(part => part).map(encodeURIComponent).join('/')}`;
}

/**
 * @param {string} name one of RANGES, or SINCE-UNTIL in seconds
 * @returns {TimeRange}
 */
export function parseRange(name) {
  const fixed = /^(\d{1,10})-(\d{1,10})$/.exec(name);
  if (fixed) {
    return {name, since: Number(fixed[1]), until: Number(fixed[2])};
  }
  const seconds = RANGES.get(name);
  return seconds ? {name, since: Math.floor(now() - seconds)} : parseRange('24h');
}

/**
 * Whether one of the texts contains the page's filter.
 *
 * @param {...(string | undefined)} texts
 */
export function matchesFilter(...texts) {
  const filter = param('q').trim().toLowerCase();
  return texts.some(text => text?.toLowerCase().includes(filter));
}
