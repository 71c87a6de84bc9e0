// SPDX-License-Identifier: Apache-2.0
/** The generated classes of a random schema. */
import type * as runtime from '@aeron/codecs/sbe';
import type { Int64Type } from '../../../packages/sbe/src/schema/types.ts';
import { loadGenerated } from '../../support/sbe/load-generated.ts';

/** The generated class of a message. */
export interface MessageClass {
  new (): runtime.SbeWritable<object>;
  encode(values: object, options?: runtime.SbeEncodeOptions): Uint8Array;
  decode(bytes: Uint8Array): object;
}

/** @returns the classes of the messages, by template id. */
export function loadMessages(xml: string, int64: Int64Type = 'bigint'): Map<number, MessageClass> {
  const { messages }: runtime.SbeSchema = loadGenerated({ path: 'trial.xml', text: xml }, { int64 }).TRIAL_SCHEMA;
  return new Map(Object.values(messages).map((row) => [row.templateId, row.Flyweight as unknown as MessageClass]));
}
