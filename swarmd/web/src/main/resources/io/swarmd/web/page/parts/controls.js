// Controls whose state is in the URL.

import {capitalize, exactTime} from '../data/format.js';
import {currentLocation, href, param, RANGES, setParams} from '../data/location.js';
import {html, nothing} from '../lib/lit-html.js';

/** @import {TimeRange} from '../data/location.js' */

/** @param {Event} event */
export function inputValue(event) {
  return /** @type {HTMLInputElement} */ (event.target).value;
}

/**
 * @param {string} label
 * @param {'input' | 'change'} trigger "change" waits for Enter, for a search that nodes carry out
 */
export function filterBox(label, trigger = 'input') {
  /** @param {Event} event */
  const apply = event => (event.type === trigger || !inputValue(event)) && setParams({q: inputValue(event)});
  return html`<input id="filter" type="search" placeholder=${label} aria-label=${label} aria-keyshortcuts="/" autocomplete="off"
    spellcheck="false" .value=${param('q')} @input=${apply} @change=${apply}>`;
}

/**
 * @param {string} name of the parameter
 * @param {string[][]} options value and label
 */
export function segments(name, options, selected = param(name)) {
  return html`<div class="segments" role="group" aria-label=${capitalize(name)}>${options.map(([value, label]) => html`
    <button type="button" aria-pressed=${value === selected} @click=${() => setParams({[name]: value})}>${label}</button>`)}
  </div>`;
}

/**
 * @param {string} name of the parameter
 * @param {string[][]} options value and label
 */
export function dropdown(name, options, selected = param(name)) {
  return html`<select aria-label=${capitalize(name)}
    @change=${(/** @type {Event} */ event) => setParams({[name]: inputValue(event)})}>
    ${options.map(([value, label]) => html`<option value=${value} .selected=${value === selected}>${label}</option>`)}
  </select>`;
}

/**
 * @param {TimeRange | undefined} range
 * @param {string[][]} more further options
 */
export function rangePicker(range, more = []) {
  return html`${segments('range', [...[...RANGES.keys()].map(name => [name, name]), ...more], range?.name ?? '')}
    ${range?.until && html`<span class="muted">${exactTime(range.since)} to ${exactTime(range.until)}</span>`}`;
}

/** @param {Record<string, () => unknown>} views by title; the first is the default */
export function tabs(views) {
  const {page, name, tab} = currentLocation();
  const titles = Object.keys(views);
  const selected = titles.find(title => title.toLowerCase() === tab) ?? titles[0];
  return html`<nav class="tabs" aria-label="Sections">${titles.map(title => html`
    <a href=${href(page, name, title.toLowerCase())} aria-current=${title === selected ? 'page' : nothing}>${title}</a>`)}</nav>
    ${views[selected]()}`;
}
