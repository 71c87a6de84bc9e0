// SPDX-License-Identifier: Apache-2.0
// A typed service that logs and traces.
import { defineService, table } from '@aeron/typed';
import { trace } from '@opentelemetry/api';
import pino from 'pino';
import * as v from 'valibot';

const log = pino({ level: process.env.SHOP_LOG ?? 'silent' });
const tracer = trace.getTracer('shop');
const Order = v.object({ item: v.string(), count: v.number(), note: v.optional(v.string()) });

export function shopWith(stock, hasPermission = true) {
  const shop = openShopWith(stock);
  return hasPermission ? shop.allow('consumers', () => true).allow('admin', () => false) : shop;
}

function openShopWith(stock) {
  return defineService({
    version: 1,
    state: { sold: table(), tickets: table() },
    events: { bought: v.string() },
    errors: { SOLD_OUT: v.number() },
  })
    .timer('close', v.string(), ({ state }, item) => void state.tickets.delete(item))
    .command('buy', Order, ({ state, emit, fail }, { item, count }) =>
      tracer.startActiveSpan('count', (span) => {
        span.end();
        log.info({ item }, 'buying');
        const sold = state.sold.get(item) ?? 0;
        if (sold + count > stock) {
          fail('SOLD_OUT', stock - sold);
        }
        state.sold.set(item, sold + count);
        state.tickets.set(item, { lucky: Math.random(), serial: 2n ** 60n, code: Uint8Array.of(1, 2, 3) });
        emit('bought', item);
        return sold + count;
      }),
    )
    .command('closeSoon', v.string(), ({ after }, item) => void after(1).close(item))
    .query('ticket', v.string(), ({ state }, item) => {
      log.info({ item }, 'asking');
      return state.tickets.get(item)?.lucky;
    });
}
