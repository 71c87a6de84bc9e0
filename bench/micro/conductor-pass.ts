// SPDX-License-Identifier: Apache-2.0
/** A duty cycle of the conductor while nothing happens: with one stream of each kind, and with many that are idle. */
import { ENDPOINT, NetworkFixture } from '../../packages/driver/src/testing/network-fixture.ts';
import { measure } from './micro.ts';

const CALLS = 300_000;

function job(streamCount: number): (count: number) => void {
  const scene = new NetworkFixture();
  for (let i = 0; i < streamCount; i++) {
    scene.addPublication('aeron:ipc', { streamId: 1000 + i });
    scene.publication(ENDPOINT, { streamId: 1000 + i }).state.hasReceivers = true;
  }
  scene.activeImage(scene.subscription().endpointId);
  scene.driver.settle();
  const { conductor } = scene.driver;
  return (count) => {
    for (let i = 0; i < count; i++) {
      conductor.doWork();
    }
  };
}

measure('1 publication over IPC, 1 to the network, 1 image', CALLS, job(1));
measure('20 publications over IPC, 20 to the network, 1 image', CALLS, job(20));
