// SPDX-License-Identifier: Apache-2.0

import { allocationPerCall } from '@aeron/core/testing/allocation';
import { FRAME, ImageFlowFixture, ipcFlowFixture, publicationFlowFixture } from '../testing/flow-fixtures.ts';
import { TERM_LENGTH } from '../testing/ipc-log.ts';
import { NetworkFixture } from '../testing/network-fixture.ts';

const CALLS = 50_000;

it('a duty cycle of the native-resource agent without work allocates nothing', () => {
  const { nativeResourceAgent } = new NetworkFixture().driver;
  expect(allocationPerCall(() => void nativeResourceAgent.doWork(), CALLS)).toBeLessThan(8);
});

describe('a duty cycle of the conductor allocates nothing', () => {
  it('while publications and an image are idle', () => {
    const fixture = new NetworkFixture();
    fixture.addPublication('aeron:ipc');
    const publication = fixture.publication();
    const image = fixture.activeImage(fixture.subscription().endpointId);
    publication.state.hasReceivers = true;
    publication.state.hasRequiredReceivers = true;
    fixture.driver.settle();
    const { conductor } = fixture.driver;
    // The simulated clock allocates a number per call.
    const baseLength = allocationPerCall(() => void fixture.driver.platform.clock.nanoTime(), CALLS);
    expect(allocationPerCall(() => void conductor.doWork(), CALLS) - baseLength).toBeLessThan(8);
    expect(publication.publisherLimit.get()).toBeGreaterThan(0);
    fixture.receive(image, 0);
    fixture.driver.settle();
    expect(image.rebuildPosition.get()).toBe(1024);
  });
});

describe('nothing is allocated by an update of the flow', () => {
  it('of an IPC publication', () => {
    const { log, flow, subscribe } = ipcFlowFixture();
    const [only, other] = [subscribe(), subscribe()];
    let position = 0;
    const pass = () => {
      if (position < 2 * TERM_LENGTH) {
        position = Math.max(position, log.publish(1024 - 32));
        only.set(position);
        other.set(position);
      }
      flow.update();
    };
    expect(allocationPerCall(pass, 100_000)).toBeLessThan(1);
  });

  it('of a network publication', () => {
    const { log, flow, senderPosition } = publicationFlowFixture();
    flow.addSubscriber(log.newCounter());
    const idle = () => {
      flow.update(true);
    };
    expect(allocationPerCall(idle, 50_000)).toBeLessThan(8);
    const spy = log.newCounter();
    const position = new Float64Array(1);
    const moving = () => {
      const next = (position[0] as number) + 4096;
      position[0] = next;
      const termCount = Math.floor(next / TERM_LENGTH);
      log.mapped.metadata.putInt32(24, termCount);
      log.mapped.metadata.putInt32((termCount % 3) * 8, next % TERM_LENGTH);
      log.mapped.metadata.putInt32((termCount % 3) * 8 + 4, log.start.initialTermId + termCount);
      senderPosition.set(next);
      spy.set(next);
      flow.update(true);
    };
    expect(allocationPerCall(moving, 50_000)).toBeLessThan(8);
  });

  it('of an image', () => {
    const fixture = new ImageFlowFixture();
    const subscriber = fixture.subscribe();
    const now = { ns: 0 };
    let position = 0;
    const idle = () => {
      now.ns += 1000;
      fixture.flow.update(now);
    };
    expect(allocationPerCall(idle, 20_000)).toBeLessThan(8);
    const moving = () => {
      fixture.receive(position);
      position += FRAME;
      now.ns += 1000;
      subscriber.set(position);
      fixture.flow.update(now);
    };
    expect(allocationPerCall(moving, 20_000)).toBeLessThan(8);
  });
});
