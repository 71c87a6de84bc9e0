// SPDX-License-Identifier: Apache-2.0
// Evaluates the modules of the guide repeatedly. `reloaded.mjs` is a bundle of them, which has its own copy of the
// packages.
import { usage } from './usage.mjs';

const before = usage();
const usages = [];
let modules;
for (let edit = 0; edit < 6; edit++) {
  modules =
    edit % 2 === 0
      ? { ...(await import(`./orders.mjs?${edit}`)), ...(await import(`./prices.mjs?${edit}`)) }
      : await import(`./reloaded.mjs?${edit}`);
  const [topic, publication] = await Promise.all([modules.orders.get(), modules.prices.get(), modules.prices.get()]);
  await topic.publish(`order ${edit}`);
  await publication.offerAsync(`price ${edit}`);
  usages.push(usage());
}
await modules.orders.close();
await modules.prices.close();
console.log(JSON.stringify({ before, usages, closed: usage() }));
