// SPDX-License-Identifier: Apache-2.0
/** `npm run bench -- --headlines`: measures all figures that the docs publish. */

import { execFileSync, spawnSync } from 'node:child_process';
import { JAVA_AERON_VERSION } from '../../../tests/support/maven.ts';
import { missingPeer } from '../contenders/peers.ts';
import type { Values } from '../contenders/program.ts';
import { type JavaPrograms, prepareJavaPrograms } from '../java/maven.ts';
import type { Options } from '../options.ts';
import { describeHardware, describeMachine } from '../report/machine.ts';
import type { Job } from './job.ts';
import { BRIEF, jobsOfRound, PUBLISHED } from './jobs.ts';
import { checkOrigins, type Origin, RECORD_PATH, readRecord, valuesOf, writeRecord } from './record.ts';

/** With `--record`, it measures only what the record does not have yet. @returns 1 if a job has failed. */
export async function measureHeadlines(root: string, { isQuick, isRecorded, only, rounds }: Options): Promise<number> {
  const isChosen = ({ id }: Job): boolean => only.length === 0 || only.some((text) => id.includes(text));
  if (!jobsOfRound(1).some(isChosen)) {
    throw new Error(`--only matches no job: only=${only} jobs=${jobsOfRound(1).map(({ id }) => id)}`);
  }
  const { java, versions } = preparePeers();
  const origin = (): Origin => ({ ...checkoutOf(root), isQuick, machine: describeHardware(), versions });
  const record = isRecorded ? readRecord(root) : [];
  let status = 0;
  console.log(describeMachine());
  for (let round = 1; round <= rounds; round++) {
    const missing = jobsOfRound(round).filter(({ id }) => valuesOf(record, id, round) === undefined);
    for (const job of missing.filter(isChosen)) {
      const start = { round, job: job.id, date: new Date().toISOString(), ...origin() };
      if (isRecorded) {
        checkOrigins([...record, start]);
      }
      const values = await runJob(job, round, () => job.run(isQuick ? BRIEF : PUBLISHED, java, root));
      status = values === undefined ? 1 : status;
      if (isRecorded) {
        record.push({ ...start, values });
        writeRecord(root, record);
      }
    }
  }
  return status;
}

/** Prints the values or the failure. @returns undefined if the job has failed. */
async function runJob(job: Job, round: number, run: () => Promise<Values>): Promise<Values | undefined> {
  const startMs = performance.now();
  try {
    const measured = Object.entries(await run());
    const values = measured.map(([name, value]) => [name, Number(value.toPrecision(4))] as const);
    const seconds = Math.round((performance.now() - startMs) / 1000);
    console.log(`round=${round} ${job.id} (${seconds} s) ${values.map((pair) => pair.join('=')).join(' ')}`);
    return Object.fromEntries(values);
  } catch (error) {
    console.error(`round=${round} ${job.id} has failed: ${(error as Error).message}`);
    return undefined;
  }
}

function preparePeers(): { java: JavaPrograms; versions: string } {
  const programs = prepareJavaPrograms();
  const missingEtcd = spawnSync('etcd', ['--version']).status === 0 ? undefined : 'etcd is not on the PATH';
  const reason = 'missing' in programs ? programs.missing : (missingPeer('NATS') ?? missingEtcd);
  if (reason !== undefined) {
    throw new Error(`--headlines needs Java Aeron, NATS and etcd: ${reason}`);
  }
  const [jvm, nats, etcd] = ['java', 'nats-server', 'etcd'].map(
    (command) => /\d[\d.]*/.exec(outputOf(command, '--version'))?.[0],
  );
  return {
    java: programs,
    versions: `Node ${process.versions.node}, Aeron ${JAVA_AERON_VERSION} on Java ${jvm}, NATS ${nats}, and etcd ${etcd}`,
  };
}

function checkoutOf(root: string): Pick<Origin, 'commit' | 'isDirty'> {
  return {
    commit: outputOf('git', '-C', root, 'rev-parse', '--short=8', 'HEAD'),
    isDirty: outputOf('git', '-C', root, 'status', '--porcelain', '-uall', '--', '.', `:!${RECORD_PATH}`) !== '',
  };
}

function outputOf(command: string, ...args: string[]): string {
  return execFileSync(command, args, { encoding: 'utf8' }).trim();
}
