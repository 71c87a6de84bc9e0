// SPDX-License-Identifier: Apache-2.0
/**
 * The HTTP API of the ledger. Amounts are decimal strings. A POST with the header `Idempotency-Key` can be retried at
 * any member.
 */
import { CallError } from '@aeron/typed';
import { type Context, Hono } from 'hono';
import { bodyLimit } from 'hono/body-limit';
import { HTTPException } from 'hono/http-exception';
import { streamSSE } from 'hono/streaming';
import { type Ledger, toJson } from './journal.ts';
import { PAGE } from './page.ts';

const STATUS_BY_CODE: Readonly<Record<string, number>> = {
  INVALID_INPUT: 400,
  NO_ACCOUNT: 404,
  NO_HOLD: 404,
  EXISTS: 409,
  NO_FUNDS: 409,
  KEY_REUSED: 422,
};

export function createApi(ledger: Ledger): Hono {
  return new Hono()
    .use(bodyLimit({ maxSize: 4096 }))
    .get('/', (c) => c.html(PAGE))
    .get('/accounts', async () => json(await ledger.balances()))
    .get('/accounts/:name', async (c) => json(await ledger.balance(c.req.param('name'))))
    .post('/accounts', async (c) => json(await ledger.open(await bodyOf(c), keyOf(c))))
    .post('/transfers', async (c) => json(await ledger.transfer(await bodyOf(c), keyOf(c))))
    .post('/holds', async (c) => json(await ledger.hold(await bodyOf(c), keyOf(c))))
    .post('/holds/:id/capture', async (c) => json(await ledger.capture(c.req.param('id'), keyOf(c))))
    .get('/events', (c) =>
      streamSSE(c, async (stream) => {
        const from = c.req.header('last-event-id') || {
          offset: await firstOfLast(ledger, Number(c.req.query('last'))),
        };
        const gone = new AbortController();
        stream.onAbort(() => gone.abort());
        try {
          for await (const event of ledger.events.read({ from, signal: gone.signal })) {
            await stream.writeSSE({ id: event.checkpoint, data: toJson(event) });
          }
        } catch (error) {
          if (error instanceof CallError && ['INCARNATION_CHANGED', 'MESSAGES_DELETED'].includes(error.code)) {
            // The browser would request the same checkpoint forever, so tell it to start over.
            await stream.writeSSE({ event: 'gap', data: toJson({ code: error.code, message: error.message }) });
          } else if (!gone.signal.aborted) {
            throw error;
          }
        }
      }),
    )
    .onError((error) => {
      if (!(error instanceof CallError)) {
        return json({ message: error.message }, error instanceof HTTPException ? error.status : 500);
      }
      const { code, outcome, data, message } = error;
      return json({ code, outcome, data, message }, STATUS_BY_CODE[code] ?? 503);
    });
}

/** The offset from which there are at most `count` events. */
async function firstOfLast(ledger: Ledger, count: number): Promise<number> {
  const { firstOffset, nextOffset } = await ledger.events.info();
  return Math.max(firstOffset, nextOffset - (count > 0 ? Math.floor(count) : 0));
}

function json(value: unknown, status = 200): Response {
  return new Response(toJson(value ?? {}), { status, headers: { 'content-type': 'application/json' } });
}

function keyOf({ req }: Context): { idempotencyKey: string | undefined } {
  return { idempotencyKey: req.header('idempotency-key') };
}

/** The ledger checks the result against its schemas. */
async function bodyOf<Input>({ req }: Context): Promise<Input> {
  const text = await req.text();
  try {
    return JSON.parse(text, (key, value) => (key === 'amount' && typeof value === 'string' ? BigInt(value) : value));
  } catch (error) {
    throw new HTTPException(400, { message: String(error) });
  }
}
