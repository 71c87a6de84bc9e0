// SPDX-License-Identifier: Apache-2.0
/** The service of the soak run. Each command replaces a row, and some set a timer that deletes it. */
import { defineService, table } from '@aeron/typed';
import * as v from 'valibot';

const EXPIRY_MS = 5000;

export const soakService = defineService({ version: 1, state: { rows: table<number, number>() } })
  .timer('expire', v.number(), ({ state }, id) => void state.rows.delete(id))
  .command(
    'put',
    v.object({ id: v.number(), expires: v.boolean(), padding: v.instance(Uint8Array) }),
    ({ state, after }, { id, expires, padding }) => {
      state.rows.set(id, padding.length);
      if (expires) {
        after(EXPIRY_MS).expire(id);
      }
    },
  );
