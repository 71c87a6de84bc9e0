// SPDX-License-Identifier: Apache-2.0
/**
 * A service that keeps all its state in files. Each byte follows from its file and its position, so a test can
 * verify it. Lengths include the headers.
 *
 *     append NAME LENGTH [COUNT] │ delete NAME │ check NAME │ swallow NAME │ give-up NAME FROM TO
 */
import { type Cluster, type ClusteredService, FILE_BLOCK_HEADER_BYTES } from '@aeron/cluster';

export interface FileService extends ClusteredService {
  cluster?: Cluster;
  /** Makes this member append other bytes than the others. */
  isFaulty: boolean;
}

export function contentOf(name: string, position: number, length: number): Uint8Array {
  const seed = [...name].reduce((sum, letter) => sum + letter.charCodeAt(0), 0);
  const bytes = new Uint8Array(length);
  for (let i = 0; i < length; i++) {
    bytes[i] = 1 + ((seed + position + i) % 251);
  }
  return bytes;
}

export function createService(): FileService {
  return {
    isFaulty: false,
    async onStart(cluster, snapshot) {
      this.cluster = cluster;
      for await (const _ of snapshot ?? []) {
        // The snapshot has nothing but the list of files.
      }
    },
    onSessionMessage(session, _timestamp, buffer, offset, length) {
      const { files } = this.cluster as Cluster;
      const text = Buffer.from(buffer.subarray(offset, length)).toString();
      const [verb, name = '', appendLength = '0', count = '1'] = text.split(' ');
      const check = (): void => {
        for (let position = 0; position < (files.length(name) ?? 0);) {
          position += FILE_BLOCK_HEADER_BYTES + files.read(name, position).length;
        }
      };
      if (verb === 'append') {
        // With a count, it appends to NAME, NAME1, NAME2 and so on.
        for (let index = 0; index < Number(count); index++) {
          const each = `${name}${index || ''}`;
          files.append(
            each,
            contentOf(
              each,
              (files.length(each) ?? 0) + Number(this.isFaulty),
              Number(appendLength) - FILE_BLOCK_HEADER_BYTES,
            ),
          );
        }
      } else if (verb === 'delete') {
        files.delete(name);
      } else if (verb === 'give-up') {
        files.abandon(name, Number(appendLength), Number(count));
      } else if (verb === 'check') {
        check();
      } else {
        try {
          check();
        } catch {
          session?.send(`${text}: swallowed`);
        }
      }
      session?.send(`${text}: ${files.length(name)}`);
    },
    onTakeSnapshot: () => [],
  };
}
