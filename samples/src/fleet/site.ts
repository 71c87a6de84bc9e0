// SPDX-License-Identifier: Apache-2.0
/**
 * The trips in the browser, as they happen. After an interruption, a page goes on behind the last trip that it has
 * shown.
 */
import { type ServerType, serve } from '@hono/node-server';
import { Hono } from 'hono';
import { streamSSE } from 'hono/streaming';
import type { Trips } from './fleet.ts';

/** @param address `host:port`. @returns the server and its URL. */
export function serveSite(trips: Trips, address: string): Promise<{ server: ServerType; url: string }> {
  const { fetch } = new Hono()
    .get('/', (c) => c.html(PAGE))
    .get('/lag', async (c) => c.json(await trips.consumers())) // Aeron
    .get('/trips', (c) =>
      streamSSE(c, async (stream) => {
        const { signal } = c.req.raw;
        const live = trips.read({ from: c.req.header('last-event-id') ?? 'now', signal }); // Aeron
        try {
          for await (const { checkpoint, value } of live) {
            // Aeron
            await stream.writeSSE({ id: checkpoint, data: JSON.stringify(value) });
          }
        } catch (error) {
          await stream.writeSSE({ event: 'gap', data: String(error) });
        }
      }),
    );
  const { hostname, port } = new URL(`tcp://${address}`);
  return new Promise((resolve) => {
    const server = serve({ fetch, hostname, port: Number(port) }, (bound) =>
      resolve({ server, url: `http://${hostname}:${bound.port}` }),
    );
  });
}

const PAGE = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Fleet</title>
<style>
  :root { color-scheme: light dark; }
  body { font: 16px system-ui; max-width: 44rem; margin: 2rem auto; padding: 0 1rem; }
  table { width: 100%; margin-bottom: 2rem; text-align: left; font-variant-numeric: tabular-nums; }
  caption { text-align: left; font-weight: bold; }
</style>
<h1>Fleet</h1>
<p id="problem" role="alert"></p>
<table><caption>Consumers</caption><thead><tr><th>name<th>trips behind<th>seconds behind<th>dead letters</thead><tbody id="lag"></tbody></table>
<table><caption>Latest trips</caption><thead><tr><th>trip<th>km<th>account</thead><tbody id="trips"></tbody></table>
<script type="module">
  const element = (id) => document.getElementById(id);
  const addRow = (id, at, cells) => {
    const row = element(id).insertRow(at);
    cells.forEach((cell) => row.insertCell().append(cell));
  };
  const source = new EventSource('/trips');
  source.onopen = () => (element('problem').textContent = '');
  source.onerror = () => (element('problem').textContent = 'There is no connection, so this page may be old.');
  source.onmessage = ({ data }) => {
    const { id, km, account } = JSON.parse(data);
    addRow('trips', 0, [id, km, account]);
    element('trips').rows[20]?.remove();
  };
  source.addEventListener('gap', ({ data }) => {
    source.close();
    element('problem').textContent = 'Load this page again. ' + data;
  });
  for (;; await new Promise((resolve) => setTimeout(resolve, 1000))) {
    const consumers = await fetch('/lag').then((response) => response.json()).catch(() => []);
    element('lag').replaceChildren();
    consumers.forEach((each) => addRow('lag', -1, [each.name, each.lagMessages, (each.lagMs / 1000).toFixed(1), each.deadLetterCount]));
  }
</script>
</html>`;
