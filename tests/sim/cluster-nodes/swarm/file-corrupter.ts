// SPDX-License-Identifier: Apache-2.0
/** Corrupts files. It knows nothing about their formats, so it also finds the files that are added later. */
import type { FileCopy, SimulatedNode } from '@aeron/cluster/testing';
import type { SeededRandom } from '@aeron/core/internal-testing';

const BLOCK_LENGTHS = [512, 512, 4096];

export class FileCorrupter {
  readonly #random: SeededRandom;
  readonly #copies = new Map<SimulatedNode, FileCopy[]>();
  readonly #endings: readonly string[];

  /** @param endings one of them is drawn for each corruption, and limits the choice of the file. */
  constructor(random: SeededRandom, endings: readonly string[] = ['', '', '.rec']) {
    this.#random = random;
    this.#endings = endings;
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
      node.disk.flipBit(file.path, this.#pickOffset(file), this.#random.nextInt(8));
    }
  }

  cut(node: SimulatedNode): void {
    const file = this.#pickFile(node);
    if (file !== undefined) {
      node.disk.truncate(file.path, file.length === 0 || this.#random.chance(0.3) ? 0 : this.#pickOffset(file));
    }
  }

  delete(node: SimulatedNode): void {
    const file = this.#pickFile(node);
    if (file !== undefined) {
      node.disk.delete(file.path);
    }
  }

  /** It may also bring back a file that was deleted. */
  restore(node: SimulatedNode): void {
    const paths = node.disk.files();
    const deleted = (this.#copies.get(node) ?? []).filter(({ path }) => paths.length > 0 && !paths.includes(path));
    const outdated = [...this.#outdated(node), ...deleted.filter(() => this.#random.chance(0.3))];
    if (outdated.length > 0) {
      node.disk.restore(this.#random.pick(outdated));
    }
  }

  /** One block gets zeros, noise, or a block that was meant for another offset. */
  overwrite(node: SimulatedNode): void {
    const random = this.#random;
    const [file, source] = [this.#pickFile(node), this.#pickFile(node)];
    if (file !== undefined && source !== undefined) {
      const length = random.pick(BLOCK_LENGTHS);
      const offset = this.#pickBlock(file, length);
      const block = random.pick([
        new Uint8Array(length),
        Uint8Array.from({ length }, () => random.nextInt(256)),
        blockOf(source, offset, length),
        blockOf(source, this.#pickBlock(source, length), length),
      ]);
      node.disk.overwrite(file.path, offset, block);
    }
  }

  /** One block reverts to earlier content. */
  loseWrite(node: SimulatedNode): void {
    const outdated = this.#outdated(node);
    if (outdated.length > 0) {
      const old = this.#random.pick(outdated);
      const { data } = node.disk.copy(old.path);
      const offsets = Array.from({ length: Math.ceil(data.length / 512) }, (_, index) => 512 * index).filter(
        (offset) => Buffer.compare(data.subarray(offset, offset + 512), old.data.subarray(offset, offset + 512)) !== 0,
      );
      const offset = this.#random.pick([
        offsets.at(-1) ?? 0,
        ...offsets.slice(0, 1),
        this.#random.pick([0, ...offsets]),
      ]);
      node.disk.overwrite(old.path, offset, blockOf(old, offset, 512));
    }
  }

  /** Two files with the same ending are swapped. */
  swap(node: SimulatedNode): void {
    const file = this.#pickFile(node);
    const others = node.disk.files().filter((path) => path !== file?.path && path.endsWith(file?.path.slice(-4) ?? ''));
    if (file !== undefined && others.length > 0) {
      const other = node.disk.copy(this.#random.pick(others));
      node.disk.restore({ ...file, path: other.path });
      node.disk.restore({ ...other, path: file.path });
    }
  }

  addBadSector(node: SimulatedNode): void {
    const file = this.#pickFile(node);
    if (file !== undefined && file.length > 0) {
      node.disk.addBadSector(file.path, this.#pickOffset(file));
    }
  }

  #outdated(node: SimulatedNode): FileCopy[] {
    const paths = node.disk.files();
    return (this.#copies.get(node) ?? []).filter(
      ({ path, data }) => paths.includes(path) && Buffer.compare(data, node.disk.copy(path).data) !== 0,
    );
  }

  #pickBlock(file: FileCopy, blockLength: number): number {
    const offset = file.length === 0 ? 0 : this.#pickOffset(file);
    return offset - (offset % blockLength);
  }

  #pickFile({ disk }: SimulatedNode): FileCopy | undefined {
    const ending = this.#random.pick(this.#endings);
    const paths = disk.files().filter((path) => path.endsWith(ending));
    return paths.length === 0 ? undefined : disk.copy(this.#random.pick(paths));
  }

  /** Any byte, but mostly one near the content: files consist mainly of zeros that are never read. */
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

function blockOf({ data }: FileCopy, offset: number, length: number): Uint8Array {
  const block = new Uint8Array(length);
  block.set(data.subarray(offset, offset + length));
  return block;
}
