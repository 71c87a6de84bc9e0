// SPDX-License-Identifier: Apache-2.0
import { mqttHint } from './subject-names.ts';

it("gives a hint for MQTT's wildcards only where they stand alone", () => {
  const patterns = ['#', 'a.#', 'a.+.b', 'sensors/+/heat', 'sensors/#', 'lang.c#', 'lang.c++', 'phone.+49', 'a.*.>'];
  expect(patterns.filter(mqttHint)).toEqual(patterns.slice(0, 5));
});
