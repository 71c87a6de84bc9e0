// SPDX-License-Identifier: Apache-2.0
/**
 * Writing and reading SBE messages: the header that the cluster puts in front of every message, and the car of the SBE
 * project's example, with groups and strings.
 *
 *     npx --no-install tsx bench/micro/sbe-messages.ts
 */
import { SessionMessageHeaderFlyweight } from '../../packages/codecs/src/cluster/generated/session-message-header.ts';
import { AtomicBuffer } from '../../packages/core/src/buffer/atomic-buffer.ts';
import { CarFlyweight, CarFuelFigures, Model } from '../../tests/support/sbe/generated/car/index.ts';
import { measure } from './micro.ts';

const CALLS = 1_000_000;
const buffer = AtomicBuffer.allocate(4096);
const header = new SessionMessageHeaderFlyweight();
const car = new CarFlyweight();
const cursor = new CarFuelFigures();
let sum = 0;

function repeat(operation: () => void): (count: number) => void {
  return (count) => {
    for (let i = 0; i < count; i++) {
      operation();
    }
  };
}

function writeCar(): void {
  car.wrapAndApplyHeader(buffer, 1024);
  car.serialNumber = 1234;
  car.modelYear = 2026;
  car.available = true;
  car.code = Model.A;
  car.engine.capacity = 2000;
  const figures = car.fuelFiguresWith(cursor);
  for (let speed = 30; speed < 60; speed += 10) {
    figures.add().speed = speed;
    figures.mpg = 35.9;
    figures.usageDescription = 'urban';
  }
  car.manufacturer = 'Honda';
  car.model = 'Civic';
}

function readCar(): void {
  car.wrap(buffer, 1024);
  if (car.validate(512) === undefined) {
    sum = (sum + car.serialNumberNumber + car.modelYear + car.engine.capacity) | 0;
    const figures = car.fuelFiguresWith(cursor);
    while (figures.hasNext) {
      sum = (sum + figures.next().speed + figures.usageDescriptionLength) | 0;
    }
    sum = (sum + car.manufacturerLength) | 0;
  }
}

measure(
  'session header: write',
  CALLS,
  repeat(() => {
    header.wrapAndApplyHeader(buffer, 0);
    header.leadershipTermId = 5;
    header.clusterSessionId = 6;
    header.timestamp = 7;
  }),
);
measure(
  'session header: check and read',
  CALLS,
  repeat(() => {
    header.wrap(buffer, 0);
    if (header.validate(32) === undefined) {
      sum = (sum + header.leadershipTermId + header.clusterSessionId + header.timestamp) | 0;
    }
  }),
);
measure('car: write', CALLS, repeat(writeCar));
measure('car: check and read', CALLS, repeat(readCar));
console.log(`sum=${sum}`);
