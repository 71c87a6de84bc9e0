// SPDX-License-Identifier: Apache-2.0
/** Everything that the server answers. No route changes anything. */
import { createHash, timingSafeEqual } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { Hono } from 'hono';
import { secureHeaders } from 'hono/secure-headers';
import type { Monitor } from '../monitor/monitor.ts';

/** A page that uses DNS rebinding sends its own host name. The port is free, because tunnels change it. */
const LOOPBACK_HOST = /^(127\.0\.0\.1|localhost|\[::1\])(:\d+)?$/;

const PAGE_FILES = [
  { path: '', file: 'index.html', type: 'text/html' },
  { path: 'main.js', file: 'main.js', type: 'text/javascript' },
  { path: 'style.css', file: 'style.css', type: 'text/css' },
  { path: 'icon.svg', file: 'icon.svg', type: 'image/svg+xml' },
];

const SELF = ["'self'"];
const NOTHING = ["'none'"];
const CONTENT_POLICY = {
  defaultSrc: NOTHING,
  scriptSrc: SELF,
  styleSrc: SELF,
  imgSrc: SELF,
  connectSrc: SELF,
  baseUri: NOTHING,
  formAction: NOTHING,
  frameAncestors: NOTHING,
};

export function createRoutes(monitor: Monitor, token: string): Hono {
  const routes = new Hono();
  routes.use(secureHeaders({ contentSecurityPolicy: CONTENT_POLICY, strictTransportSecurity: false }));
  routes.use(async (context, next) => {
    context.header('Cache-Control', 'no-store');
    const hasToken = timingSafeEqual(digest(context.req.path.split('/')[1] ?? ''), digest(token));
    const isLocal = LOOPBACK_HOST.test(context.req.header('host') ?? '');
    return hasToken && isLocal ? next() : context.text('Open the whole URL that aeron-view has printed.\n', 403);
  });
  routes.get('/:token', (context) => context.redirect(`/${token}/`));
  for (const { path, file, type } of PAGE_FILES) {
    routes.get(`/:token/${path}`, async (context) => {
      const text = await readFile(new URL(`./page/${file}`, import.meta.url), 'utf8');
      return context.body(text, 200, { 'Content-Type': `${type}; charset=utf-8` });
    });
  }
  routes.get('/:token/live', (context) => context.json(monitor.snapshot([context.req.query('stream') ?? ''])));
  routes.get('/:token/snapshot', (context) => context.json(monitor.snapshot('all')));
  routes.get('/:token/drivers', (context) => context.json(monitor.localDrivers()));
  return routes;
}

function digest(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}
