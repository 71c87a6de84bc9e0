// SPDX-License-Identifier: Apache-2.0
/** Writes the restart table of the tests into the page on delivery guarantees. */
import { type Cell, cellsOf, EVENTS, type RowName, TABLE } from '../../tests/sim/restarts/table.ts';

export const GUARANTEES_PATH = 'docs/concepts/delivery-guarantees.md';

const HEAD = '| object | peer | reports |\n';
/** The page states these once, for all rows. */
const COMMON_REPORTS = ['DRIVER_TIMEOUT', 'CONDUCTOR_SERVICE_TIMEOUT'];

export function withRestartTable(page: string): string {
  const start = page.indexOf(HEAD) + HEAD.length;
  const lines = ['| --- | --- | --- |', ...Object.keys(TABLE).flatMap((name) => linesOf(name as RowName))];
  return `${page.slice(0, start)}${lines.join('\n')}\n${page.slice(start).replace(/^(\|.*\n)*/, '')}`;
}

/** Peers with the same outcomes share a line. Those with nothing to say have none. */
function linesOf(name: RowName): string[] {
  const byPeer = Map.groupBy(cellsOf(name), ({ peer }) => peer);
  const byText = Map.groupBy(byPeer.keys(), (peer) => describe(byPeer.get(peer) ?? []));
  byText.delete('');
  const lines = byText.size === 0 ? [['any', 'none']] : [...byText].map(([text, peers]) => [peers.join('; '), text]);
  return lines.map(
    ([peers, text], index) => `| ${index === 0 ? `**${TABLE[name].title}** ` : ''}| ${peers} | ${text} |`,
  );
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
    .map(([text, group]) => `${isTheRest(group) ? rest : group.map(({ event }) => EVENTS[event]).join(', ')}: ${text}`)
    .join('. ');
}

function outcomeOf({ outcome }: Cell): string {
  if ('why' in outcome) {
    return '';
  }
  const reports = outcome.reports.filter((code) => !COMMON_REPORTS.includes(code));
  const texts = reports.map((code) => (code === 'redelivery' ? code : `\`${code}\``));
  return texts.join(', ');
}
