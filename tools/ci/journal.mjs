// SPDX-License-Identifier: Apache-2.0
/** The results of CI or of the release check at one commit. With them, an interrupted run resumes. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export function isUnchangedCommit(root) {
  const { status, stdout } = spawnSync('git', ['status', '--porcelain'], { cwd: root, encoding: 'utf8' });
  return status === 0 && stdout === '';
}

export class Journal {
  #root;
  #nodeVersion;
  /** Every attempt stays, so a step that passes at its second attempt does not hide the first. */
  #entries;

  /** @throws Error if the files of the repository at `root` differ from its commit. */
  constructor(root, directory, nodeVersion) {
    this.#root = root;
    this.#nodeVersion = nodeVersion;
    this.commit = this.#git('rev-parse', 'HEAD');
    this.path = join(directory, `${this.commit}.json`);
    const changes = this.#changes();
    if (changes !== '') {
      throw new Error(`The release check judges a commit, so commit or remove these changes first:\n${changes}`);
    }
    mkdirSync(directory, { recursive: true });
    this.#entries = existsSync(this.path) ? JSON.parse(readFileSync(this.path, 'utf8')) : [];
  }

  /** The stored results of a step at this commit and on this version of Node, the oldest first. */
  attemptsOf(name) {
    return this.#entries.filter((entry) => entry.name === name && entry.nodeVersion === this.#nodeVersion);
  }

  /** @returns the result as it is stored. It is a failure if the files have changed while the step ran. */
  store(result) {
    const changes = this.#changes();
    const entry = {
      ...result,
      ...(changes === '' ? {} : { isSuccess: false, reason: `the repository has changed: ${changes}` }),
      commit: this.commit,
      nodeVersion: this.#nodeVersion,
      endedAt: new Date().toISOString(),
    };
    this.#entries.push(entry);
    writeFileSync(`${this.path}.new`, `${JSON.stringify(this.#entries, undefined, 2)}\n`, { flush: true });
    renameSync(`${this.path}.new`, this.path);
    return entry;
  }

  #changes() {
    const commit = this.#git('rev-parse', 'HEAD');
    return commit === this.commit ? this.#git('status', '--porcelain') : `commit=${commit}`;
  }

  #git(...args) {
    return execFileSync('git', args, { cwd: this.#root, encoding: 'utf8' }).trimEnd();
  }
}
