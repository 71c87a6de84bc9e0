// SPDX-License-Identifier: Apache-2.0
import { StateMachine } from './state-machine.ts';

type State = 'ACTIVE' | 'LINGER' | 'DONE';

const ALLOWED = { ACTIVE: ['LINGER'], LINGER: ['DONE'], DONE: [] } as const;

function fixture() {
  const seen: string[] = [];
  const state: StateMachine<State> = new StateMachine<State>('thing', ALLOWED, 'ACTIVE', (from, to) => {
    seen.push(`${from} -> ${to}, current=${state.current}`);
  });
  return { seen, state };
}

describe('StateMachine', () => {
  it('takes allowed transitions and reports each one to the observer', () => {
    const { seen, state } = fixture();
    state.transition('LINGER');
    state.transition('DONE');
    expect(state.current).toBe('DONE');
    expect(seen).toEqual(['ACTIVE -> LINGER, current=LINGER', 'LINGER -> DONE, current=DONE']);
  });

  it('rejects a forbidden transition, names it, and keeps its state', () => {
    const { seen, state } = fixture();
    expect(() => state.transition('DONE')).toThrow('resource=thing from=ACTIVE to=DONE');
    expect(state.current).toBe('ACTIVE');
    expect(seen).toEqual([]);
  });
});
