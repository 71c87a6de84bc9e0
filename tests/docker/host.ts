// SPDX-License-Identifier: Apache-2.0
/** The Docker and systemd of this machine, such as a GitHub runner. */
import { execFileSync, spawnSync } from 'node:child_process';
import { IMAGES, type Machine, type Result, ROOT, TIMEOUT_MS } from './machine.ts';

export class Host implements Machine {
  readonly #share: string;

  /** Builds the images. */
  constructor(share: string) {
    this.#share = share;
    for (const [target, name] of Object.entries(IMAGES)) {
      const args = ['build', '-f', 'container/Dockerfile', '--target', target, '-t', name, '.'];
      execFileSync('docker', args, { cwd: ROOT, stdio: 'inherit' });
    }
  }

  async run(script: string): Promise<Result> {
    const options = { cwd: this.#share, encoding: 'utf8', timeout: TIMEOUT_MS, maxBuffer: 2 ** 28 } as const;
    const { status, stdout } = spawnSync('bash', ['-ec', `exec 2>&1\n${script}`], options);
    return { code: status ?? 1, output: stdout };
  }

  async reboot(): Promise<void> {
    execFileSync('systemctl', ['restart', 'docker'], { stdio: 'inherit' });
  }

  async close(): Promise<void> {}
}
