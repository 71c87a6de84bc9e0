// SPDX-License-Identifier: Apache-2.0
/**
 * A driver whose duty cycles the program runs by hand. Its properties are the first argument, as JSON. Exits as aeronmd
 * does, with code 0 after a signal.
 */
import { MediaDriver } from '@aeron/driver';

const driver = await MediaDriver.launch({ properties: JSON.parse(process.argv[2]), environment: {} });
for (const signal of ['SIGINT', 'SIGTERM']) {
  process.once(signal, () => void driver.close());
}
while (!driver.invoker.isClosed) {
  const isIdle = driver.invoker.invoke() === 0;
  await new Promise((resolve) => (isIdle ? setTimeout(resolve, 1) : setImmediate(resolve)));
}
await driver.closed;
