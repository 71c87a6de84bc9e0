// SPDX-License-Identifier: Apache-2.0
/** Serves the files of the live page. The page gets its trips from the gateways, and not from this server. */
import { readFileSync } from 'node:fs';
import { type ServerType, serve } from '@hono/node-server';
import { Hono } from 'hono';

/**
 * @param gateways their URLs. They must allow the origin of this site.
 * @param address `host:port`.
 * @returns the server and its URL.
 */
export function serveSite(gateways: readonly string[], address: string): Promise<{ server: ServerType; url: string }> {
  const script = readFileSync(new URL('./fleet-page.js', import.meta.url), 'utf8');
  const { fetch } = new Hono()
    .get('/', (c) => c.html(PAGE))
    .get('/gateways', (c) => c.json(gateways))
    .get('/page.js', (c) => c.body(script, 200, { 'content-type': 'text/javascript' }));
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
<p id="problem" role="alert">Connecting …</p>
<table><caption>Consumers</caption><thead><tr><th>name<th>trips behind<th>seconds behind<th>dead letters</thead><tbody id="lag"></tbody></table>
<table><caption>Latest trips</caption><thead><tr><th>trip<th>km<th>account</thead><tbody id="trips"></tbody></table>
<script type="module" src="/page.js"></script>
</html>`;
