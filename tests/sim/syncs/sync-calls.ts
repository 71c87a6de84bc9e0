// SPDX-License-Identifier: Apache-2.0
/** Finds the syncs of archive and cluster in their sources, and makes the simulated disk ignore one of them. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { SimulatedDisk } from '@aeron/core/platform/sim/disk';
import { Inode } from '@aeron/core/platform/sim/inode';
import ts from 'typescript';
import type { PowerCuts } from './power-cuts.ts';

const PACKAGES = join(__dirname, '../../../packages');
const HELPERS = ['platform/durable-files.ts', 'platform/unreadable-files.ts', 'mark-file/mark-file.ts'];
/** The syncs of the platform, the helpers of core that sync, and the methods that do nothing else. */
const SYNC_CALL =
  /(?:\.(sync|syncData|startSync|syncDirectory|startDirectorySync|#?syncDirectories?|#syncContent|syncCommit)|\b(syncFile|startFileSync|syncParentDirectories|syncEachParentDirectory|replaceFile|replaceFileInBackground|writeReplacement))\(/;
const REASON = 'No power failure needs this sync';
const STACK_DEPTH = 24;

export interface SyncCall {
  /** The file, the calling function and the called one. A second such call in the function gets a 2. */
  readonly name: string;
  /** The stack has one of these strings while the call syncs. */
  readonly frames: readonly string[];
  /** Whether a comment before the call states why no script can show that it is needed. */
  readonly hasReason: boolean;
}

export function findSyncCalls(): SyncCall[] {
  const sources = ['archive', 'cluster'].flatMap((name) =>
    readdirSync(join(PACKAGES, name, 'src'), { recursive: true, encoding: 'utf8' })
      .filter((path) => /(?<!\.test)\.ts$/.test(path) && !path.startsWith('testing'))
      .map((path) => join(PACKAGES, name, 'src', path)),
  );
  return [...sources, ...HELPERS.map((path) => join(PACKAGES, 'core/src', path))].flatMap(callsIn);
}

function callsIn(path: string): SyncCall[] {
  const text = readFileSync(path, 'utf8');
  if (!SYNC_CALL.test(text)) {
    return [];
  }
  const source = ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true);
  const lineAt = (position: number): number => source.getLineAndCharacterOfPosition(position).line + 1;
  const counts = new Map<string, number>();
  const calls: SyncCall[] = [];
  const add = (call: ts.CallExpression, called: string): void => {
    const caller = ts.findAncestor(call, (node) => ts.isFunctionDeclaration(node) || ts.isClassElement(node));
    const name = `${basename(path)} ${caller?.name?.getText() ?? 'constructor'} ${called}`;
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    // A generator syncs where its caller resumes it.
    const range = called.endsWith('InBackground') ? (caller ?? call) : call.expression;
    const firstLine = lineAt(range.getStart());
    const statement = ts.findAncestor(call, (node) => ts.isStatement(node) || ts.isPropertyAssignment(node)) ?? call;
    calls.push({
      name: count === 1 ? name : `${name} ${count}`,
      frames: Array.from({ length: lineAt(range.end) - firstLine + 1 }, (_, index) => `${path}:${firstLine + index}:`),
      hasReason: text.slice(statement.pos, statement.getStart()).includes(REASON),
    });
  };
  const visit = (node: ts.Node): void => {
    if (ts.isCallExpression(node)) {
      const [, method, helper] = SYNC_CALL.exec(`${node.expression.getText()}(`) ?? [];
      const called = method ?? helper;
      if (called !== undefined) {
        add(node, called);
      }
    }
    node.forEachChild(visit);
  };
  visit(source);
  return calls;
}

/** The syncs of this call take their time and succeed, but store nothing. @returns a function that undoes that. */
export function leaveOut({ frames }: SyncCall, cuts: PowerCuts): () => void {
  const isLeftOut = (): boolean => {
    if (cuts.isChecking || cuts.violation !== undefined) {
      return false;
    }
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = STACK_DEPTH;
    const { stack = '' } = new Error('sync');
    Error.stackTraceLimit = stackTraceLimit;
    return frames.some((frame) => stack.includes(frame));
  };
  const { sync, startSync } = Inode.prototype;
  const { startDirectorySync } = SimulatedDisk.prototype;
  // A spy of jest would keep every copy of the disk in memory.
  Inode.prototype.sync = function (this: Inode) {
    if (!(this.hasUnsynced && isLeftOut())) {
      sync.call(this);
    }
  };
  Inode.prototype.startSync = function (this: Inode) {
    return isLeftOut() ? () => undefined : startSync.call(this);
  };
  SimulatedDisk.prototype.startDirectorySync = function (this: SimulatedDisk, path) {
    return this.unsyncedDirectories.includes(path) && isLeftOut()
      ? () => undefined
      : startDirectorySync.call(this, path);
  };
  return () => {
    Object.assign(Inode.prototype, { sync, startSync });
    Object.assign(SimulatedDisk.prototype, { startDirectorySync });
  };
}
