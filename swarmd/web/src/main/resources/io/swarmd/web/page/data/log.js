// The lines of one log query, in order. It grows at both ends.

import {request, withParams} from './api.js';

/** @import {TimeRange} from './location.js' */
/** @import {LogLine, LogPage, Scope} from './types.js' */

const PAGE_LINES = 300;
const MAX_FOLLOWED_LINES = 2000;
/** Nodes' clocks differ, so a new line may be dated before the last one. */
const OVERLAP_MILLIS = 5000;
/** The browser's clock may differ by more. */
const SEARCH_OVERLAP_MILLIS = 300_000;

/** @param {LogLine} line */
function identity(line) {
  return `${line.at} ${line.task} ${line.text}`;
}

/**
 * Equal lines with the same time are kept as often as one of the pages has them.
 *
 * @param {LogLine[]} older
 * @param {LogLine[]} newer
 */
function merge(older, newer) {
  const known = Map.groupBy(older, identity);
  return [...older, ...newer.filter(line => !known.get(identity(line))?.pop())]
    .sort((one, other) => Number(one.at > other.at) - Number(one.at < other.at));
}

/** @param {number} [millis] */
function isoTime(millis) {
  return millis ? new Date(millis).toISOString() : undefined;
}

export class Log {
  /** @type {LogLine[]} */ lines = [];
  /** @type {string[]} */ warnings = [];
  hasOlder = false;
  isPaused = false;
  /** Whether the view is scrolled to its end. */
  isAtEnd = true;
  /** Spares nodes from searching the same lines again. */
  searchedUntil = 0;

  /**
   * @param {Scope & {q: string}} query
   * @param {TimeRange} [range]
   */
  constructor(query, range) {
    this.query = {...query, since: isoTime(range && range.since * 1000), until: isoTime(range?.until && range.until * 1000)};
  }

  /**
   * @param {{since?: string, until?: string, limit?: number}} part
   * @returns {Promise<LogPage>}
   */
  read(part) {
    return request(withParams('logs', {...this.query, limit: PAGE_LINES, ...part}));
  }

  async loadNewer() {
    if (this.isPaused) {
      return this;
    }
    const last = this.lines.at(-1);
    const since = Math.max(last ? Date.parse(last.at) - OVERLAP_MILLIS : 0, this.searchedUntil);
    const page = await this.read(since ? {since: isoTime(since)} : {});
    if (this.query.q && page.warnings.length === 0) {
      this.searchedUntil = Date.now() - SEARCH_OVERLAP_MILLIS;
    }
    // If more lines came than a page holds, the old ones go, so that no gap is hidden.
    const hasGap = !last || (page.more && page.lines[0]?.at > last.at);
    const all = hasGap ? page.lines : merge(this.lines, page.lines);
    this.lines = all.slice(-MAX_FOLLOWED_LINES);
    this.hasOlder = (hasGap ? page.more : this.hasOlder) || all.length > MAX_FOLLOWED_LINES;
    this.warnings = page.warnings;
    return this;
  }

  async loadOlder() {
    this.isPaused = true;
    const first = this.lines[0].at;
    const page = await this.read({until: first, limit: PAGE_LINES + this.lines.filter(line => line.at === first).length});
    this.lines = merge(page.lines, this.lines);
    this.hasOlder = page.more;
    this.warnings = page.warnings;
  }
}
