// SPDX-License-Identifier: Apache-2.0
/**
 * Checks that each counter of a driver has the owner that the table of counters, and so docs/reference/COUNTERS.md,
 * states.
 */

import { DRIVER_COUNTERS } from '@aeron/codecs';
import { DriverView } from '../support/driver-view.ts';
import { Loopback } from '../support/loopback.ts';
import { freePort } from '../support/ports.ts';
import { describeUnless, NOT_POSIX } from '../support/skips.ts';
import { until } from '../support/until.ts';

jest.setTimeout(10 * 60_000);

const STREAM_ID = 1001;
const EXPECTED_TYPE_IDS = [1, 2, 3, 4, 5, 6, 7, 9, 10, 11, 12, 13, 14, 17, 18, 19, 20];

describeUnless(NOT_POSIX)('counters', () => {
  const loopback = new Loopback();
  afterAll(() => loopback.close());

  it('have the owner in the table', async () => {
    const { driver, aeron } = await loopback.node();
    const control = `control=127.0.0.1:${await freePort()}`;
    const group = `aeron:udp?${control}|control-mode=dynamic|fc=min`;
    const publication = await aeron.addPublication(group, STREAM_ID);
    const receiving = `aeron:udp?endpoint=127.0.0.1:${await freePort()}|${control}|cc=cubic`;
    await aeron.addSubscription(receiving, STREAM_ID);
    await aeron.addExclusivePublication('aeron:ipc', STREAM_ID);
    await publication.waitForSubscriber();

    const view = DriverView.open(driver.aeronDirectoryName);
    const counters = await until(() => {
      const found = view.counters();
      return EXPECTED_TYPE_IDS.every((id) => found.some(({ typeId }) => typeId === id)) && found;
    }, `counters of all types: ${EXPECTED_TYPE_IDS}`);
    view.close();

    const rows = Object.values(DRIVER_COUNTERS);
    for (const { typeId, label, ownerId } of counters) {
      const row = rows.find((each) => each.typeId === typeId && label.startsWith(each.label));
      const owner = ownerId === aeron.clientId ? 'client' : ownerId <= 0 ? 'driver' : `nobody known: ${ownerId}`;
      expect([label, owner]).toEqual([label, row?.owner]);
    }
  });
});
