// SPDX-License-Identifier: Apache-2.0
/**
 * `encode` and `decode` of generated SBE messages, beside JSON in a Buffer, for small and large messages.
 *
 *     npx --no-install tsx bench/micro/sbe-plain-objects.ts
 */
import { BuyFlyweight } from '../../samples/src/outbox/generated/index.ts';
import { BoostType, CarFlyweight, Model } from '../../tests/support/sbe/generated/car/index.ts';

const ROUNDS = 9;
const BYTES_PER_ROUND = 4_000_000;

function car(elementCount: number, text: string) {
  return {
    serialNumber: 1234,
    modelYear: 2026,
    available: true,
    code: Model.A,
    someNumbers: [1, 2, 3, 4],
    vehicleCode: 'abcdef',
    extras: 6,
    engine: {
      capacity: 2000,
      numCylinders: 4,
      manufacturerCode: '123',
      efficiency: 35,
      boosterEnabled: true,
      booster: { boostType: BoostType.NITROUS, horsePower: 200 },
    },
    fuelFigures: Array.from({ length: elementCount }, (_, speed) => ({ speed, mpg: 35.5, usageDescription: 'urban' })),
    performanceFigures: [],
    manufacturer: text,
    model: 'Civic',
    activationCode: 'abcdef',
  };
}

/** The rounds alternate, so that both calls see the same machine. @returns the least CPU time of each, in ns. */
function compare(count: number, calls: readonly (() => unknown)[]): number[] {
  const bestNs = calls.map(() => Number.POSITIVE_INFINITY);
  for (let round = 0; round < ROUNDS; round++) {
    for (const [index, call] of calls.entries()) {
      const before = process.cpuUsage();
      for (let i = 0; i < count; i++) {
        Reflect.set(globalThis, 'result', call());
      }
      const { user, system } = process.cpuUsage(before);
      bestNs[index] = Math.min(bestNs[index] as number, ((user + system) * 1000) / count);
    }
  }
  return bestNs;
}

function report<Values>(
  name: string,
  codec: { encode(values: Values): Uint8Array; decode(bytes: Uint8Array): unknown },
  values: Values,
): void {
  const json = Buffer.from(JSON.stringify(values));
  const bytes = codec.encode(values);
  const count = Math.ceil(BYTES_PER_ROUND / json.length);
  const results = {
    encode: compare(count, [() => codec.encode(values), () => Buffer.from(JSON.stringify(values))]),
    decode: compare(count, [() => codec.decode(bytes), () => JSON.parse(json.toString())]),
  };
  const columns = Object.entries(results).map(
    ([call, [ns = 0, jsonNs = 0]]) =>
      `${call} ${ns.toFixed(0).padStart(8)} ns, ${(jsonNs / ns).toFixed(2)} times as fast`,
  );
  console.log(`${name.padEnd(32)} ${columns.join('; ')}`);
}

report('three integers', BuyFlyweight, { requestId: 42, deadlineMs: 1_800_000_000_000, seat: 7 });
report('car', CarFlyweight, car(3, 'Honda'));
report('car with 1,000 elements', CarFlyweight, car(1000, 'Honda'));
for (const [name, word] of Object.entries({ ASCII: 'Honda ', German: 'Straße', Japanese: '本田技研工業' })) {
  for (const length of [6, 300, 6000, 600_000]) {
    report(`car with ${length} of ${name}`, CarFlyweight, car(0, word.repeat(length / word.length)));
  }
}
