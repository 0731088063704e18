// The log of a stack, service or task.

import {withParams} from '../data/api.js';
import {exactTime, plural} from '../data/format.js';
import {href, param, parseRange} from '../data/location.js';
import {Log} from '../data/log.js';
import {redraw} from '../data/redraw.js';
import {resource} from '../data/resource.js';
import {html} from '../lib/lit-html.js';
import {colored} from './ansi.js';
import {button, emptyNote, loaded, notice, when} from './basics.js';
import {filterBox, rangePicker} from './controls.js';
import {attempt, showToast} from './toast.js';

/** @import {Resource} from '../data/resource.js' */
/** @import {LogLine, Scope} from '../data/types.js' */

const DOWNLOAD_LINES = 10_000;

/** @type {WeakMap<LogLine, unknown>} */
const lineViews = new WeakMap();

/**
 * @param {Scope} scope
 * @param {unknown} [picker] narrows the scope
 */
export function logView(scope, picker) {
  const range = param('range') ? parseRange(param('range')) : undefined;
  const query = {...scope, q: param('q')};
  // A search may read whole logs.
  const refreshSeconds = query.q ? 10 : 2;
  /** @type {Resource<Log>} */
  const source = resource(JSON.stringify([query, range?.name]), range?.until ? Infinity : refreshSeconds,
    previous => (previous ?? new Log(query, range)).loadNewer());
  const log = source.data;
  return html`<div class="toolbar">${filterBox('Search logs', 'change')}${picker}${rangePicker(range, [['', 'All']])}
      ${log && html`<div class="actions">
        ${when(!range?.until, () => button(log.isPaused ? 'Follow' : 'Pause', () => togglePause(log)))}
        ${button('Download', () => attempt(download(log)))}</div>`}
    </div>
    ${log?.warnings.map(warning => notice('warning', warning))}
    ${loaded(source, logLines)}`;
}

/** @param {Log} log */
function togglePause(log) {
  log.isPaused = !log.isPaused;
  log.isAtEnd = !log.isPaused;
  redraw();
}

/** @param {Log} log */
function logLines(log) {
  /** @param {{target: HTMLElement}} event */
  const onScroll = ({target}) => {
    log.isAtEnd = target.scrollHeight - target.scrollTop - target.clientHeight < 8;
  };
  if (log.isAtEnd) {
    queueMicrotask(() => document.getElementById('log')?.scrollTo(0, 1e9));
  }
  return html`<div id="log" class="console log" role="region" aria-label="Log" tabindex="0" @scroll=${onScroll}>
    ${when(log.hasOlder, () => button('Load older lines', () => attempt(loadOlder(log)), 'small'))}
    ${log.lines.map(line => logLine(line, log.query.q))}
    ${when(log.lines.length === 0, () => emptyNote(log.query.q ? 'No matching lines.' : 'No lines.'))}
  </div>`;
}

/**
 * Keeps the lines that the user sees in their place.
 *
 * @param {Log} log
 */
async function loadOlder(log) {
  const view = /** @type {HTMLElement} */ (document.getElementById('log'));
  const fromEnd = view.scrollHeight - view.scrollTop;
  await log.loadOlder();
  redraw();
  requestAnimationFrame(() => view.scrollTo(0, view.scrollHeight - fromEnd));
}

/**
 * @param {LogLine} line
 * @param {string} search
 */
function logLine(line, search) {
  if (!lineViews.has(line)) {
    lineViews.set(line, html`<div class="line ${line.error ? 'stderr' : ''}">
      <time title=${line.at}>${exactTime(Date.parse(line.at) / 1000)}</time>
      <a href=${withParams(href('task', line.task), {service: line.name.replace(/\..*/, '')})} tabindex="-1">${line.name}</a>
      <samp>${colored(line.text, search)}</samp></div>`);
  }
  return lineViews.get(line);
}

/** @param {Log} log */
async function download(log) {
  const page = await log.read({limit: DOWNLOAD_LINES});
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob(page.lines.map(line => `${line.at} ${line.name} | ${line.text.trimEnd()}\n`)));
  link.download = `${log.query.service ?? log.query.stack ?? log.query.task}.log`;
  link.click();
  URL.revokeObjectURL(link.href);
  if (page.more) {
    showToast('warning', `The file has only the last ${plural(page.lines.length, 'line')}. Use swarmctl for all.`);
  }
}
