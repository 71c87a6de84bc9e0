// SPDX-License-Identifier: Apache-2.0
/** `encode` and `decode` reuse buffers between calls, which no caller may notice. */
import { BoostType, CarFlyweight, Model } from '../../../tests/support/sbe/generated/car/index.ts';

const booster = { boostType: BoostType.NITROUS, horsePower: 200 };
const car = (changes = {}) => ({
  serialNumber: 1234n,
  modelYear: 2026,
  available: true,
  code: Model.A,
  someNumbers: [1, 2, 3, 4],
  vehicleCode: 'abc',
  extras: 6,
  engine: { capacity: 2000, numCylinders: 4, manufacturerCode: '1', efficiency: 35, boosterEnabled: true, booster },
  fuelFigures: [{ speed: 30, mpg: 35.5, usageDescription: 'urban' }],
  performanceFigures: [],
  manufacturer: 'Honda',
  model: 'Civic',
  activationCode: '',
  ...changes,
});

it.each([0, 12, 13, 97, 8100, 8200, 87_000, 88_000, 300_000])(
  'text of %i characters survives later calls',
  (length) => {
    for (const character of ['a', 'ß', '本']) {
      const values = car({ manufacturer: character.repeat(length) });
      const bytes = CarFlyweight.encode(values);
      const decoded = CarFlyweight.decode(bytes);
      CarFlyweight.decode(CarFlyweight.encode(car({ serialNumber: 9n })));
      expect([decoded, CarFlyweight.decode(bytes)]).toEqual([values, values]);
      expect(bytes.buffer.byteLength).toBe(bytes.length);
    }
  },
);

it('a getter may encode another message', () => {
  const values = Object.defineProperty(car(), 'model', {
    get: () => CarFlyweight.decode(CarFlyweight.encode(car({ serialNumber: 9n }))).model,
  });
  expect(CarFlyweight.encode(values)).toEqual(CarFlyweight.encode(car()));
});

it('a truncated message is not completed by the bytes of the message before it', () => {
  const bytes = CarFlyweight.encode(car());
  for (let length = 0; length < bytes.length; length++) {
    CarFlyweight.decode(bytes);
    expect(() => CarFlyweight.decode(bytes.subarray(0, length))).toThrow(
      expect.objectContaining({ code: 'INVALID_MESSAGE' }),
    );
  }
});

it('an error names the path of the value', () => {
  const performanceFigures = [{ octaneRating: 95, acceleration: [{ mph: 1, seconds: 1 }, { mhp: 1 }] }];
  expect(() => CarFlyweight.encode(car({ performanceFigures }))).toThrow(
    'Car.performanceFigures[0].acceleration[1].mhp',
  );
  expect(() => CarFlyweight.encode(car({ fuelFigures: [null] }))).toThrow('Car.fuelFigures[0]');
  expect(() => CarFlyweight.encode(car({ model: `${'a'.repeat(200)}\ud800` }))).toThrow('Car.model');
});
