// SPDX-License-Identifier: Apache-2.0
/** Writes the restart table of the tests into the page on delivery guarantees. */
import { type Cell, cellsOf, EVENTS, type EventName, type RowName, TABLE } from '../../tests/sim/restarts/table.ts';

export const GUARANTEES_PATH = 'docs/concepts/delivery-guarantees.md';

const HEAD = '| object | peer | reports |\n';
/** The page states these once, for all rows. */
const COMMON_REPORTS = ['DRIVER_TIMEOUT', 'CONDUCTOR_SERVICE_TIMEOUT'];

/** The page calls these events outages. */
const OUTAGES: readonly EventName[] = ['restarts', 'isKilled', 'livesBriefly', 'overlaps', 'isSuspended'];

/** Objects with the same outcomes share their lines. */
export function withRestartTable(page: string): string {
  const start = page.indexOf(HEAD) + HEAD.length;
  const byLines = Map.groupBy(Object.keys(TABLE) as RowName[], (name) => linesOf(name).join('\n| '));
  const rows = [...byLines].map(
    ([lines, names]) => `| ${names.map((name) => `**${TABLE[name].title}**`).join('; ')} ${lines}`,
  );
  return `${page.slice(0, start)}| --- | --- | --- |\n${rows.join('\n')}\n${page.slice(start).replace(/^(\|.*\n)*/, '')}`;
}

/** Peers with the same outcomes share a line. Those with nothing to say have none. */
function linesOf(name: RowName): string[] {
  const byPeer = Map.groupBy(cellsOf(name), ({ peer }) => peer);
  const byText = Map.groupBy(byPeer.keys(), (peer) => describe(byPeer.get(peer) ?? []));
  byText.delete('');
  return byText.size === 0
    ? ['| any | none |']
    : [...byText].map(([text, peers]) => `| ${peers.join('; ')} | ${text} |`);
}

function describe(cells: readonly Cell[]): string {
  const possible = cells.filter(({ outcome }) => !('why' in outcome));
  const byOutcome = [...Map.groupBy(possible, outcomeOf)].filter(([text]) => text !== '');
  const [largest] = byOutcome.toSorted(([, a], [, b]) => b.length - a.length);
  const isTheRest = (group: readonly Cell[]): boolean =>
    group === largest?.[1] && group.length > 2 && possible.every((cell) => outcomeOf(cell) !== '');
  const rest = byOutcome.length === 1 ? 'any event' : 'otherwise';
  return byOutcome
    .toSorted(([, a], [, b]) => Number(isTheRest(a)) - Number(isTheRest(b)))
    .map(([text, group]) => `${isTheRest(group) ? rest : eventsOf(group)}: ${text}`)
    .join('. ');
}

function eventsOf(cells: readonly Cell[]): string {
  const events = cells.map(({ event }) => event);
  const isAnyOutage = OUTAGES.every((event) => events.includes(event));
  const names = events.map((event) => (isAnyOutage && OUTAGES.includes(event) ? 'outage' : EVENTS[event]));
  return [...new Set(names)].join(', ');
}

function outcomeOf({ outcome }: Cell): string {
  if ('why' in outcome) {
    return '';
  }
  const reports = outcome.reports.filter((code) => !COMMON_REPORTS.includes(code));
  const texts = reports.map((code) => (code === 'redelivery' ? code : `\`${code}\``));
  return texts.join(', ');
}
