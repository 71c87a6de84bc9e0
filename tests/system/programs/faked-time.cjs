// SPDX-License-Identifier: Apache-2.0
// Sends a message through an embedded driver while a test library fakes all timers and the date. The argument says
// which library, and whether it starts before the packages are loaded.
const fake = {
  // Jest, Vitest and Sinon all use this library, which is installed with Jest. Node's own streams need `nextTick`.
  sinon: () => require('@sinonjs/fake-timers').install({ now: 0, toNotFake: ['nextTick'] }),
  node: () => require('node:test').mock.timers.enable({ now: 0 }),
};
const [library, when] = process.argv.slice(2);

if (when === 'before') {
  fake[library]();
}
const { Aeron } = require('@aeron/client');
const { MediaDriver } = require('@aeron/driver');
const { portableHost } = require('@aeron/thin-client/internal');
if (when === 'after') {
  fake[library]();
}

async function main() {
  const driver = await MediaDriver.launchEmbedded();
  const aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });
  const subscription = await aeron.addSubscription('aeron:ipc', 1);
  const publication = await aeron.addPublication('aeron:ipc', 1);
  await publication.offerAsync('delivered');
  const { value } = await subscription.messages({ copy: true }).next();
  const timeout = await aeron.addPublication('aeron:ipc', 2).then((lonely) => lonely.waitForSubscriber({ timeoutMs: 5 }).catch(({ code }) => code));
  const host = portableHost(() => {});
  await new Promise((resolve) => host.after(5, resolve, true));
  console.log(value.text(), timeout, Date.now(), host.epochMs() > 0);
  await aeron.close();
  await driver.close();
}

void main();
