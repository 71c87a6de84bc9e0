// SPDX-License-Identifier: Apache-2.0
/** The trips in the browser, as they happen. After an outage, the page resumes after its last trip. */
import { type ConnectionChange, connect } from '@aeron/thin-client';
import type { Trips } from './fleet.ts';
import { Trip } from './trip.ts';

const SHOWN_COUNT = 20;

/** The samples are compiled without the types of the DOM. */
declare const document: {
  getElementById(id: string): {
    readonly rows: readonly { remove(): void }[];
    insertRow(at: number): { insertCell(): { append(text: string): void } };
    replaceChildren(...texts: string[]): void;
  };
};
declare const location: { readonly hash: string };

try {
  const url = (await (await fetch('/gateways')).json()) as string[];
  // The site does not serve the token, because every local user can reach the site.
  const client = await connect({ url, token: location.hash.slice(1), onConnectionChange }); // Aeron
  const trips = await client.topic('trips', { schema: Trip }); // Aeron
  showProblem('');
  await Promise.all([showTrips(trips), showLag(trips)]);
} catch (error) {
  showProblem(`Reload this page. ${error}`);
}

function onConnectionChange({ isConnected }: ConnectionChange): void {
  showProblem(isConnected ? '' : 'There is no connection, so this page may be out of date.');
}

async function showTrips(trips: Trips): Promise<void> {
  const { firstOffset, nextOffset } = await trips.info(); // Aeron
  const live = trips.read({ from: { offset: Math.max(firstOffset, nextOffset - SHOWN_COUNT) } }); // Aeron
  for await (const { value } of live) {
    addRow('trips', 0, [value.id, value.km, value.account]);
    document.getElementById('trips').rows[SHOWN_COUNT]?.remove();
  }
}

async function showLag(trips: Trips): Promise<void> {
  for (;;) {
    const consumers = await trips.consumers({ timeoutMs: Number.POSITIVE_INFINITY }); // Aeron
    document.getElementById('lag').replaceChildren();
    for (const { name, lagMessages, lagMs, deadLetterCount } of consumers) {
      addRow('lag', -1, [name, lagMessages, (lagMs / 1000).toFixed(1), deadLetterCount]);
    }
    await new Promise((resolve) => setTimeout(resolve, 1000));
  }
}

function showProblem(text: string): void {
  document.getElementById('problem').replaceChildren(text);
}

function addRow(id: string, at: number, cells: readonly unknown[]): void {
  const row = document.getElementById(id).insertRow(at);
  for (const cell of cells) {
    row.insertCell().append(String(cell));
  }
}
