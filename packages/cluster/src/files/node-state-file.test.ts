// SPDX-License-Identifier: Apache-2.0
import { SimulatedWorld } from '@aeron/core/testing';
import { NODE_STATE_FILE_NAME, NodeStateFile } from './node-state-file.ts';

const DIRECTORY = '/cluster';

function start() {
  const world = new SimulatedWorld(1);
  const { files } = world.platform('member');
  files.createDirectories(DIRECTORY);
  return { world, files };
}

describe('the node state', () => {
  it('remembers the highest term', () => {
    const { files } = start();
    const state = new NodeStateFile(files, DIRECTORY);
    expect(state.candidateTermId).toBe(-1);
    expect(state.propose(4, 640, 1000)).toBe(4);
    expect(state.propose(3, 640, 1000)).toBe(4);
    state.close();
    expect(new NodeStateFile(files, DIRECTORY).candidateTermId).toBe(4);
  });

  it('has the vote on the disk before it can be sent', () => {
    const { world, files } = start();
    new NodeStateFile(files, DIRECTORY).propose(4, 640, 1000);
    world.losePower('member', 'lost');
    expect(new NodeStateFile(world.platform('member').files, DIRECTORY).candidateTermId).toBe(4);
  });

  it('begins with the term of an old mark file', () => {
    expect(new NodeStateFile(start().files, DIRECTORY, 7).candidateTermId).toBe(7);
  });

  it('refuses a file of another major version, and a damaged one', () => {
    const { files } = start();
    const path = `${DIRECTORY}/${NODE_STATE_FILE_NAME}`;
    files.write(path, new Uint8Array([0, 0, 1, 0]));
    expect(() => new NodeStateFile(files, DIRECTORY)).toThrow('incompatible version');
    files.write(path, new Uint8Array([0, 3, 0, 0]));
    expect(() => new NodeStateFile(files, DIRECTORY)).toThrow('no candidate term found');
  });
});
