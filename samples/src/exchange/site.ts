// SPDX-License-Identifier: Apache-2.0
/** The live book in the browser. A page gets the book, and then every change after that state. */
import { CallError, type ClientOf } from '@aeron/typed';
import { serve } from '@hono/node-server';
import { Hono } from 'hono';
import { streamSSE } from 'hono/streaming';
import type { v1 } from './exchange.ts';

/** @param address `host:port`. */
export function serveSite(exchange: ClientOf<typeof v1>, address: string): void {
  const { fetch } = new Hono()
    .get('/', (c) => c.html(PAGE))
    .get('/books/:symbol', (c) =>
      streamSSE(c, async (stream) => {
        const symbol = c.req.param('symbol');
        const gone = new AbortController();
        stream.onAbort(() => gone.abort());
        try {
          const { levels, checkpoint } = await exchange.book(symbol);
          await stream.writeSSE({ event: 'book', data: JSON.stringify(levels) });
          for await (const { name, data } of exchange.events.read({ from: checkpoint, signal: gone.signal })) {
            await (data.symbol === symbol && stream.writeSSE({ event: name, data: JSON.stringify(data) }));
          }
        } catch (error) {
          // The browser reconnects automatically, and gets a new book.
          if (!(error instanceof CallError || gone.signal.aborted)) {
            throw error;
          }
        }
      }),
    );
  const { hostname, port } = new URL(`tcp://${address}`);
  serve({ fetch, hostname, port: Number(port) }, (bound) => console.log(`exchange: http://${hostname}:${bound.port}`));
}

const PAGE = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Exchange</title>
<style>
  :root { color-scheme: light dark; }
  body { font: 16px system-ui; max-width: 44rem; margin: 2rem auto; padding: 0 1rem; }
  main { display: grid; grid-template-columns: 1fr 1fr 1fr; gap: 2rem; align-items: start; }
  table { text-align: right; font-variant-numeric: tabular-nums; }
  caption { text-align: right; font-weight: bold; }
  #bids { color: light-dark(#05662b, #5fd68a); }
  #asks { color: light-dark(#b3261e, #ff8a80); }
</style>
<h1 id="title">Exchange</h1>
<p id="offline" role="alert" hidden>There is no connection to this member, so the book may be old.</p>
<main>
  <table><caption>Bids</caption><thead><tr><th>quantity<th>price</thead><tbody id="bids"></tbody></table>
  <table><caption>Asks</caption><thead><tr><th>quantity<th>price</thead><tbody id="asks"></tbody></table>
  <table><caption>Trades</caption><thead><tr><th>quantity<th>price</thead><tbody id="trades"></tbody></table>
</main>
<script type="module">
  const element = (id) => document.getElementById(id);
  const symbol = new URLSearchParams(location.search).get('symbol') ?? 'ACME';
  const rows = { bids: new Map(), asks: new Map(), trades: [] };
  const setLevel = ({ side, price, quantity }) => (quantity > 0 ? rows[side].set(price, quantity) : rows[side].delete(price));
  function show(id, pairs) {
    element(id).replaceChildren();
    for (const [price, quantity] of pairs.slice(0, 15)) {
      const row = element(id).insertRow();
      row.insertCell().append(quantity);
      row.insertCell().append((price / 100).toFixed(2));
    }
  }
  let frame;
  function draw() {
    frame = undefined;
    show('bids', [...rows.bids].sort(([a], [b]) => b - a));
    show('asks', [...rows.asks].sort(([a], [b]) => a - b));
    show('trades', rows.trades);
  }
  const source = new EventSource('/books/' + encodeURIComponent(symbol));
  const on = (name, change) =>
    source.addEventListener(name, ({ data }) => {
      change(JSON.parse(data));
      frame ??= requestAnimationFrame(draw);
    });
  on('book', (levels) => {
    element('offline').hidden = true;
    rows.bids.clear();
    rows.asks.clear();
    levels.forEach(setLevel);
  });
  on('level', setLevel);
  on('trade', ({ price, quantity }) => (rows.trades = [[price, quantity], ...rows.trades.slice(0, 15)]));
  source.onerror = () => (element('offline').hidden = false);
  element('title').textContent = symbol;
</script>
</html>`;
