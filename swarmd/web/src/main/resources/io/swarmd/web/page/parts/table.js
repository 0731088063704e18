// A sortable table. Its order and length are in the URL.

import {capitalize, compare} from '../data/format.js';
import {param, setParams} from '../data/location.js';
import {html, nothing} from '../lib/lit-html.js';
import {button, emptyNote, when} from './basics.js';

const PAGE_ROWS = 50;

/**
 * @template T
 * @typedef {object} Column
 * @property {string} title
 * @property {(row: T) => unknown} cell
 * @property {(row: T) => string | number | undefined} [sort]
 * @property {string} [style] classes: "wide" is hidden on phones, "number" is aligned to the right, "text" wraps
 */

/**
 * @template T
 * @param {string} name plural, and unique on its page
 * @param {T[]} rows in their default order
 * @param {Column<T>[]} columns
 */
export function dataTable(name, rows, columns) {
  if (rows.length === 0) {
    return emptyNote(param('q') ? `No matching ${name}.` : `No ${name}.`);
  }
  const key = name.replaceAll(' ', '-');
  const limit = Number(param(`${key}-rows`)) || PAGE_ROWS;
  return html`<div class="table" role="region" aria-label=${capitalize(name)} tabindex="0"><table>
    <thead><tr>${columns.map(column => columnHeader(`${key}-sort`, column))}</tr></thead>
    <tbody>${sorted(rows, columns, param(`${key}-sort`)).slice(0, limit).map(row =>
      html`<tr>${columns.map(column => html`<td class=${column.style ?? ''}>${column.cell(row)}</td>`)}</tr>`)}</tbody>
  </table></div>
  ${when(rows.length > limit, () => html`<footer>${limit} of ${rows.length} ${name}
    ${button('Show more', () => setParams({[`${key}-rows`]: 4 * limit}), 'small')}</footer>`)}`;
}

/**
 * @template T
 * @param {T[]} rows
 * @param {Column<T>[]} columns
 * @param {string} order a title, with a minus for descending order
 */
function sorted(rows, columns, order) {
  const key = columns.find(column => column.title === order.replace(/^-/, ''))?.sort;
  const sign = order.startsWith('-') ? -1 : 1;
  return key ? rows.toSorted((one, other) => sign * compare(key(one) ?? -1, key(other) ?? -1)) : rows;
}

/**
 * @template T
 * @param {string} parameter
 * @param {Column<T>} column
 */
function columnHeader(parameter, {title, sort, style = ''}) {
  const order = param(parameter);
  const direction = {[title]: 'ascending', [`-${title}`]: 'descending'}[order];
  const [first, second] = style.includes('number') ? [`-${title}`, title] : [title, `-${title}`];
  return html`<th scope="col" class=${style} aria-sort=${direction ?? nothing}>
    ${sort ? button(title, () => setParams({[parameter]: order === first ? second : first})) : title}</th>`;
}
