// SPDX-License-Identifier: Apache-2.0
import { ServiceAcks } from './service-acks.ts';

const ack = (serviceId: number, ackId: number, logPosition = 0, relevantId = -1) => ({
  serviceId,
  ackId,
  logPosition,
  relevantId,
});

describe('acknowledgements of services', () => {
  it('count when all services have given them', () => {
    const acks = new ServiceAcks(2);
    acks.add(ack(1, 0, 0, 11));
    acks.add(ack(1, 1, 640));
    expect(acks.take()).toBeUndefined();
    acks.add(ack(0, 0, 0, 10));
    expect(acks.take()).toEqual({ logPosition: 0, relevantIds: [10, 11] });
    expect(acks.take()).toBeUndefined();
    acks.add(ack(0, 1, 640));
    expect(acks.take()).toMatchObject({ logPosition: 640 });
  });

  it('are dropped if they are no longer awaited', () => {
    const acks = new ServiceAcks(1);
    acks.abandon();
    acks.add(ack(0, 0, 320));
    expect(acks.take()).toBeUndefined();
    acks.add(ack(0, 1, 640));
    expect(acks.take()).toMatchObject({ logPosition: 640 });
  });

  it('are rejected if they are inconsistent', () => {
    const acks = new ServiceAcks(2);
    acks.add(ack(0, 0, 0));
    expect(() => acks.add(ack(0, 0))).toThrow('two services have this id');
    expect(() => acks.add(ack(0, 2))).toThrow('expected ackId=1');
    expect(() => acks.add(ack(2, 0))).toThrow('serviceCount is 2');
    acks.add(ack(1, 0, 640));
    expect(() => acks.take()).toThrow('service 0 is at logPosition=0');
  });
});
