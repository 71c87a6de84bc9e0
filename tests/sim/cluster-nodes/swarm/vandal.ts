// SPDX-License-Identifier: Apache-2.0
/** Damages files. It knows nothing about their formats, so it also finds the files that are added later. */
import type { FileCopy, SimulatedNode } from '@aeron/cluster/testing';
import type { SeededRandom } from '@aeron/core/testing';

export class Vandal {
  readonly #random: SeededRandom;
  readonly #copies = new Map<SimulatedNode, FileCopy[]>();

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  /** Keeps copies for `restore`. */
  remember(node: SimulatedNode): void {
    this.#copies.set(node, [
      ...(this.#copies.get(node) ?? []),
      ...node.disk.files().map((path) => node.disk.copy(path)),
    ]);
  }

  flip(node: SimulatedNode): void {
    const file = this.#pickFile(node);
    if (file !== undefined && file.length > 0) {
      node.disk.flip(file.path, this.#pickOffset(file), this.#random.nextInt(8));
    }
  }

  cut(node: SimulatedNode): void {
    const file = this.#pickFile(node);
    if (file !== undefined) {
      node.disk.cut(file.path, this.#random.chance(0.3) ? 0 : this.#pickOffset(file));
    }
  }

  delete(node: SimulatedNode): void {
    const file = this.#pickFile(node);
    if (file !== undefined) {
      node.disk.delete(file.path);
    }
  }

  restore(node: SimulatedNode): void {
    const paths = node.disk.files();
    const outdated = (this.#copies.get(node) ?? []).filter(
      ({ path, data }) => paths.includes(path) && Buffer.compare(data, node.disk.copy(path).data) !== 0,
    );
    if (outdated.length > 0) {
      node.disk.restore(this.#random.pick(outdated));
    }
  }

  #pickFile({ disk }: SimulatedNode): FileCopy | undefined {
    const ending = this.#random.pick(['', '', '.rec']);
    const paths = disk.files().filter((path) => path.endsWith(ending));
    return paths.length === 0 ? undefined : disk.copy(this.#random.pick(paths));
  }

  /** Any byte, but mostly one near the content: files consist mainly of zeros that nobody reads. */
  #pickOffset({ data, length }: FileCopy): number {
    const random = this.#random;
    // A run of equal bytes counts once, so headers are hit about as often as payloads.
    const changes: number[] = [];
    for (let offset = 0; offset < data.length; offset++) {
      if (data[offset] !== (data[offset - 1] ?? 0)) {
        changes.push(offset);
      }
    }
    if (changes.length === 0 || random.chance(0.1)) {
      return random.nextInt(length);
    }
    const near = random.pick(random.chance(0.2) ? changes.slice(-30) : changes);
    return Math.min(length - 1, near + random.pick([0, random.nextInt(16)]));
  }
}
