// SPDX-License-Identifier: Apache-2.0
/** The structure of the consensus rules: a handler for each state and input. A state ignores unhandled inputs. */
import type { Input } from './inputs.ts';
import type { Member } from './member.ts';

export type Handlers = {
  readonly [T in Input['type']]?: (member: Member, input: Extract<Input, { readonly type: T }>) => void;
};

export interface StateRules extends Handlers {
  readonly enter?: (member: Member) => void;
}
