// SPDX-License-Identifier: Apache-2.0
/** Reads the counters of a driver from outside, as Java Aeron's AeronStat does. */
import {
  type CncFile,
  cncFilePath,
  LIMIT_COUNTER_TYPE_ID,
  mapCncFile,
  SYSTEM_COUNTERS,
  SystemCounterId,
} from '@aeron/codecs/internal';
import { CountersReader } from '@aeron/core';
import { formatErrorLog, isAeronError, nodePlatform } from '@aeron/core/internal';

export interface CounterView {
  readonly counterId: number;
  readonly typeId: number;
  readonly label: string;
  readonly value: number;
  readonly registrationId: number;
  readonly ownerId: number;
}

/** The driver's counter for the datagram transport in use. It exists as long as the driver. */
const DATAGRAM_TRANSPORT_TYPE_ID = 10_001;

const platform = nodePlatform();

/** Holds a mapping, so close it. */
export class DriverView {
  readonly #cnc: CncFile;
  readonly #counters: CountersReader;

  private constructor(cnc: CncFile) {
    this.#cnc = cnc;
    this.#counters = new CountersReader(cnc.countersMetadata, cnc.countersValues);
  }

  static open(directory: string): DriverView {
    return new DriverView(mapCncFile(platform, cncFilePath(directory), { access: 'read-only' }));
  }

  system(name: keyof typeof SystemCounterId): number {
    return this.#counters.getCounterValue(SystemCounterId[name]);
  }

  /** All counters except the permanent ones of the driver. */
  counters(): CounterView[] {
    const found: CounterView[] = [];
    this.#counters.forEachMetadata((counterId, typeId, _key, label) => {
      if (
        counterId >= SYSTEM_COUNTERS.length &&
        typeId !== DATAGRAM_TRANSPORT_TYPE_ID &&
        typeId !== LIMIT_COUNTER_TYPE_ID
      ) {
        const value = Number(this.#counters.getCounterValueBigInt(counterId));
        const registrationId = Number(this.#counters.getCounterRegistrationIdBigInt(counterId));
        const ownerId = this.#counters.getCounterOwnerId(counterId);
        found.push({ counterId, typeId, label, value, registrationId, ownerId });
      }
    });
    return found;
  }

  errorLog(): string {
    return formatErrorLog(this.#cnc.errorLog).text;
  }

  close(): void {
    this.#cnc.close();
  }
}

/** Process id in the CnC file of a directory; undefined without a valid one. */
export function servingPid(directory: string): number | undefined {
  try {
    const cnc = mapCncFile(platform, cncFilePath(directory), { access: 'read-only' });
    const { pid } = cnc;
    cnc.close();
    return pid;
  } catch (error) {
    if (isAeronError(error)) {
      return undefined;
    }
    throw error;
  }
}
