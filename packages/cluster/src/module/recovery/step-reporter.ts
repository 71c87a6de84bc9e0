// SPDX-License-Identifier: Apache-2.0
/** Reports a member's current startup step, if that step takes long and no other problem explains it. */
import { type MessageText, withFields } from '@aeron/core/internal';
import type { ModuleDependencies } from '../base/module-dependencies.ts';

const READINESS_SUBJECT = 'start';
const REPORT_DELAY_NS = 5e9;

/** What each startup step waits for, by step name. For any other step, only its name is reported. */
const WAIT_DESCRIPTIONS: Readonly<Record<string, string>> = {
  CONNECT_ARCHIVE: 'its archive to respond',
  LISTEN: 'aeron.cluster.bootstrap.delay to elapse',
  PROBE_MEMBERS: 'the other members to report their log state',
  AWAIT_SERVICES: 'its services to start and to load their snapshots (aeron.cluster.service.count)',
};

export class StepReporter {
  readonly #readiness: ModuleDependencies['readiness'];
  #step: string | undefined;
  #stepStartNs = 0;

  constructor(readiness: ModuleDependencies['readiness']) {
    this.#readiness = readiness;
  }

  /** Records the current startup step. @param step undefined when startup is complete. */
  onStep(step: string | undefined, nowNs: number): void {
    if (step !== this.#step || this.#readiness.hasFault) {
      this.#step = step;
      this.#stepStartNs = nowNs;
      this.#readiness.clear(READINESS_SUBJECT);
    } else if (step !== undefined && nowNs - this.#stepStartNs >= REPORT_DELAY_NS) {
      this.#readiness.report(READINESS_SUBJECT, 'WAITING', describeStep(step));
    }
  }
}

function describeStep(step: string): MessageText {
  return withFields`startup is waiting for ${WAIT_DESCRIPTIONS[step] ?? 'a step to complete'}: step=${step}`;
}
