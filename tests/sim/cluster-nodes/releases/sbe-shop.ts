// SPDX-License-Identifier: Apache-2.0
/** A clustered service with SBE. Its old release runs the code that was generated from the old schema. */
import type { ClientSession, ClusteredService } from '@aeron/cluster';
import { simulate } from '@aeron/cluster/testing';
import { AtomicBuffer, SbeRouter } from '@aeron/codecs/sbe';
import { isAeronError } from '@aeron/core';
import * as v1 from '../../../support/sbe/generated/seats-1/index.ts';
import * as v2 from '../../../support/sbe/generated/seats-2/index.ts';
import { CALL_TIMEOUT_MS, OLD_VERSION, type ReleasePlan, type RunShop, type Sale } from './release-plan.ts';

type Session = ClientSession | undefined;
/** No client books this seat. */
const SWITCH_SEAT = 0;

function createOld({ skipsUnknown }: ReleasePlan): ClusteredService {
  const sales = new Map<number, Sale>();
  const requests = new SbeRouter(v1.SEATS_SCHEMA, {
    Sale({ seat, buyer }, session: Session) {
      const sale = sales.get(seat) ?? { buyer, fee: 1 };
      sales.set(seat, sale);
      session?.send(v1.SaleFlyweight.encode({ seat, ...sale }));
    },
  });
  const rows = new SbeRouter(v1.SEATS_SCHEMA, { Sale: ({ seat, buyer, fee }) => void sales.set(seat, { buyer, fee }) });
  return {
    async onStart(_, snapshot) {
      for await (const { data } of snapshot ?? []) {
        if (skipsUnknown) {
          rows.route(new AtomicBuffer(data), 0, data.length);
        } else {
          rows.routeStrictly(data);
        }
      }
    },
    onSessionMessage: (session, _, buffer, offset, length) => requests.route(buffer, offset, length, session),
    onTakeSnapshot: () => Array.from(sales, ([seat, sale]) => v1.SaleFlyweight.encode({ seat, ...sale })),
  };
}

/** Whether the old code reads all that the new code writes. */
function isReadableByOld({ change, version }: ReleasePlan, isSwitched: boolean): boolean {
  return !isSwitched && (change === 'rule' || change === 'message' || (change !== 'snapshot' && version !== 'patch'));
}

function createNew(plan: ReleasePlan, appVersion: string): ClusteredService {
  const { change, declaresReader, version } = plan;
  const sales = new Map<number, Sale>();
  const lastSeats = new Map<number, number>();
  let isSwitched = false;
  const isOn = (name: typeof change): boolean => change === name && (isSwitched || version === 'patch');
  const encode = (seat: number, sale: Sale): Uint8Array =>
    isOn('field')
      ? v2.SaleFlyweight.encode({ seat, ...sale, note: 7 })
      : v2.SaleFlyweight.encode({ seat, ...sale }, { version: 1 });
  function sell(session: Session, seat: number, offered: Sale): void {
    const sale = sales.get(seat) ?? offered;
    sales.set(seat, sale);
    if (isOn('table')) {
      lastSeats.set(sale.buyer, seat);
    }
    session?.send(encode(seat, sale));
  }
  const requests = new SbeRouter(v2.SEATS_SCHEMA, {
    Sale: ({ seat, buyer }, session: Session) => sell(session, seat, { buyer, fee: change === 'rule' ? 2 : 1 }),
    Gift: ({ seat, buyer }, session: Session) => sell(session, seat, { buyer, fee: 0 }),
    Switch({ seat }, session: Session) {
      isSwitched = true;
      session?.send(encode(seat, { buyer: 0, fee: 0 }));
    },
  });
  const load = ({ seat, buyer, fee }: Sale & { readonly seat: number }): void => void sales.set(seat, { buyer, fee });
  const rows = new SbeRouter(v2.SEATS_SCHEMA, {
    Sale: load,
    WideSale: load,
    Gift: ({ seat, buyer }) => void lastSeats.set(buyer, seat),
    Switch() {
      isSwitched = true;
    },
  });
  return {
    minReaderVersion: declaresReader ? () => (isReadableByOld(plan, isSwitched) ? OLD_VERSION : appVersion) : undefined,
    async onStart(_, snapshot) {
      for await (const { data } of snapshot ?? []) {
        rows.routeStrictly(data);
      }
    },
    onSessionMessage: (session, _, buffer, offset, length) => requests.route(buffer, offset, length, session),
    onTakeSnapshot: () => [
      ...(isSwitched ? [v2.SwitchFlyweight.encode({ seat: SWITCH_SEAT })] : []),
      ...Array.from(sales, ([seat, sale]) =>
        change === 'snapshot' ? v2.WideSaleFlyweight.encode({ seat, ...sale }) : encode(seat, sale),
      ),
      ...Array.from(lastSeats, ([buyer, seat]) => v2.GiftFlyweight.encode({ seat, buyer })),
    ],
  };
}

export const runSbeShop: RunShop = (plan, options, script) => {
  const { change, version } = plan;
  const raised = version === 'right' && change === 'rule' ? '1.1.0' : '1.0.1';
  const appVersion = version === 'forgotten' ? OLD_VERSION : raised;
  const releases = {
    old: { appVersion: OLD_VERSION, service: () => createOld(plan) },
    new: { appVersion, service: () => createNew(plan, appVersion) },
  };
  return simulate({ ...options, ...releases.old }, async (cluster) => {
    const client = await cluster.connect({ correlationIdOf: ({ data }) => v2.SaleFlyweight.decode(data).seat });
    const request = async (bytes: Uint8Array, seat: number): Promise<Sale> => {
      const response = await client.request(bytes, seat, { idempotent: true, timeoutMs: CALL_TIMEOUT_MS });
      const { buyer, fee } = v2.SaleFlyweight.decode(response.data);
      return { buyer, fee };
    };
    let isSwitched = false;
    await script({
      cluster,
      deploy(node, code) {
        node.properties['aeron.cluster.accept.snapshot.version'] = code === 'old-accepting' ? appVersion : OLD_VERSION;
        cluster.deploy(node, code === 'new' ? releases.new : releases.old);
      },
      book(seat, buyer) {
        const bytes =
          isSwitched && change === 'message' && seat % 2 === 0
            ? v2.GiftFlyweight.encode({ seat, buyer })
            : v1.SaleFlyweight.encode({ seat, buyer, fee: 0 });
        return request(bytes, seat).catch((error) =>
          isAeronError(error, 'TIMEOUT') ? undefined : Promise.reject(error),
        );
      },
      async switchOn() {
        if (change !== 'rule' && change !== 'snapshot') {
          await request(v2.SwitchFlyweight.encode({ seat: SWITCH_SEAT }), SWITCH_SEAT);
          isSwitched = true;
        }
      },
      isReadableByOld: () => isReadableByOld(plan, isSwitched),
    });
  });
};
