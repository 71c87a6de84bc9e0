// SPDX-License-Identifier: Apache-2.0
/** Starts and stops the aeron-view web server. */
import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Logger } from '@aeron/core';
import {
  AeronError,
  ComponentLogger,
  embeddedServerLogger,
  nodePlatform,
  resolveSettings,
  toError,
  withFields,
} from '@aeron/core/internal';
import { MachineObserver } from '@aeron/driver/internal-observe';
import { getRequestListener } from '@hono/node-server';
import { Hono } from 'hono';
import { secureHeaders } from 'hono/secure-headers';
import { Monitor } from '../monitor/monitor.ts';
import { RemoteView } from '../monitor/remote-view.ts';
import { viewSettings } from './view-settings.ts';

/** Options of {@link AeronView.launch}. */
export interface AeronViewOptions {
  /** Show only the drivers, archives and clusters in or below these directories. Default: all on this machine. */
  readonly directories?: readonly string[] | undefined;
  /** TCP port on 127.0.0.1. Default: a free one. */
  readonly port?: number | undefined;
  /** The secret in the URL: 16 to 128 letters, digits, `-` or `_`. Default: a random one. */
  readonly token?: string | undefined;
  /** The aeron-view servers on other machines whose data to show as well, each as `name=URL`. */
  readonly connect?: readonly string[] | undefined;
  /** Receives the log messages. By default, warnings and errors go to standard error. */
  readonly logger?: Logger | undefined;
}

/** A web server on the loopback interface that shows drivers, archives and clusters. It only reads their files. */
export class AeronView implements AsyncDisposable {
  /** The address of the page. It contains the token, so treat it like a password. */
  readonly url: string;
  readonly #server: Server;
  readonly #monitor: Monitor;

  private constructor(server: Server, monitor: Monitor, token: string) {
    this.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/${token}/`;
    this.#server = server;
    this.#monitor = monitor;
  }

  /** Starts the web server in this thread. @throws AeronError CONFIGURATION for an invalid option or a port in use. */
  static async launch({
    directories = [],
    logger: target = embeddedServerLogger(),
    ...options
  }: AeronViewOptions = {}): Promise<AeronView> {
    const { port, connect = [], token = randomBytes(16).toString('hex') } = resolveSettings(viewSettings, { options });
    const platform = nodePlatform();
    const logger = new ComponentLogger('view', target);
    const remotes = connect.map((target, index) => new RemoteView(`r${index}`, target));
    const monitor = new Monitor(platform, new MachineObserver(platform, directories), remotes);
    // Keep Hono from replacing the global Request and Response classes of the process.
    const server = createServer(
      getRequestListener(createRoutes(monitor, token, logger).fetch, { overrideGlobalObjects: false }),
    );
    try {
      await once(server.listen(port, '127.0.0.1'), 'listening');
    } catch (cause) {
      throw new AeronError(
        'CONFIGURATION',
        withFields`failed to listen, choose another port: port=${port}: ${toError(cause).message}`,
        { cause },
      );
    }
    monitor.refresh();
    // The URL is not logged, because it contains the token.
    server.once('close', logger.logStart('the view', withFields`port=${(server.address() as AddressInfo).port}`));
    return new AeronView(server, monitor, token);
  }

  /** Whether a browser requested data in the last five seconds. */
  get isWatched(): boolean {
    return this.#monitor.isWatched;
  }

  /** Stops sampling, and closes all connections. Idempotent. It never rejects. */
  async close(): Promise<void> {
    this.#monitor.close();
    const closed = new Promise((resolve) => this.#server.close(resolve));
    this.#server.closeAllConnections();
    await closed;
  }

  /** Same as `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

// All routes of the server. They are read-only.

/**
 * The accepted values of the `Host` header. This stops DNS rebinding, because an attacker's page would send its own
 * host name. Any TCP port is accepted, because a tunnel may use another port.
 */
const LOOPBACK_HOST_PATTERN = /^(127\.0\.0\.1|localhost|\[::1\])(:\d+)?$/;

const PAGE_FILES = [
  { path: '', file: 'index.html', type: 'text/html' },
  { path: 'main.js', file: 'main.js', type: 'text/javascript' },
  { path: 'style.css', file: 'style.css', type: 'text/css' },
  { path: 'icon.svg', file: 'icon.svg', type: 'image/svg+xml' },
];

const SELF = ["'self'"];
const NONE = ["'none'"];
const CONTENT_POLICY = {
  defaultSrc: NONE,
  scriptSrc: SELF,
  styleSrc: SELF,
  imgSrc: SELF,
  connectSrc: SELF,
  baseUri: NONE,
  formAction: NONE,
  frameAncestors: NONE,
};

function createRoutes(monitor: Monitor, token: string, logger: ComponentLogger): Hono {
  const routes = new Hono();
  routes.onError((error, context) => {
    logger.logError(error);
    return context.text('aeron-view failed. See its log for the reason.\n', 500);
  });
  routes.use(secureHeaders({ contentSecurityPolicy: CONTENT_POLICY, strictTransportSecurity: false }));
  routes.use(async (context, next) => {
    context.header('Cache-Control', 'no-store');
    const hasToken = timingSafeEqual(digest(context.req.path.split('/')[1] ?? ''), digest(token));
    const isLocal = LOOPBACK_HOST_PATTERN.test(context.req.header('host') ?? '');
    return hasToken && isLocal ? next() : context.text('Open the full URL that aeron-view printed.\n', 403);
  });
  routes.get('/:token', (context) => context.redirect(`/${token}/`));
  for (const { path, file, type } of PAGE_FILES) {
    routes.get(`/:token/${path}`, async (context) => {
      const text = await readFile(new URL(`./page/${file}`, import.meta.url), 'utf8');
      return context.body(text, 200, { 'Content-Type': `${type}; charset=utf-8` });
    });
  }
  routes.get('/:token/live', async (context) => {
    const hasAllRecordings = context.req.query('recordings') === 'all';
    if (!monitor.isWatched) {
      await monitor.refreshRemotes(hasAllRecordings);
    }
    return context.json(monitor.snapshot([context.req.query('stream') ?? ''], hasAllRecordings));
  });
  routes.get('/:token/snapshot', async (context) => {
    await monitor.refreshRemotes(true);
    return context.json(monitor.snapshot('all'));
  });
  routes.get('/:token/drivers', (context) =>
    context.json(monitor.localDrivers(context.req.query('recordings') === 'all')),
  );
  return routes;
}

function digest(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}
