// SPDX-License-Identifier: Apache-2.0
/** Finds the files by which drivers, archives and clusters show themselves: `cnc.dat` and the mark files. */

import { cncFilePath } from '@aeron/codecs/internal';
import type { Files } from '@aeron/core/internal';
import { ifReadable } from './file-copies.ts';
import type { ObserverPorts } from './read-cnc.ts';

const AERON_FILE = /\/(cnc|archive-mark|cluster-mark|cluster-mark-service-\d+)\.dat$/;
const SEARCH_DEPTH = 3;
const SEARCHED_NAMES_MAX = 2000;

/** The files that any process has mapped, wherever they are. Finds nothing without `/proc`. */
export function findMappedFiles(files: Files): string[] {
  const decoder = new TextDecoder();
  return namesIn(files, '/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      const maps = ifReadable(() => decoder.decode(files.read(`/proc/${pid}/maps`))) ?? '';
      const lines = maps.includes('.dat\n') ? maps.split('\n') : [];
      return lines.filter((line) => AERON_FILE.test(line)).map((line) => line.slice(line.indexOf('/')));
    });
}

/** Where drivers usually have their file. It need not exist. */
export function usualCncFiles({ files, host }: ObserverPorts): string[] {
  const { temporaryDirectory, environment } = host;
  return [
    ...namesIn(files, '/dev/shm').map((name) => `/dev/shm/${name}`),
    ...namesIn(files, temporaryDirectory)
      .filter((name) => name.startsWith('aeron'))
      .map((name) => `${temporaryDirectory}/${name}`),
    ...(environment['AERON_DIR'] === undefined ? [] : [environment['AERON_DIR']]),
  ].map(cncFilePath);
}

/** Searches a directory and a few levels below it. */
export function findFilesBelow(files: Files, root: string): string[] {
  const found: string[] = [];
  let directories = [root];
  for (let depth = 0; depth <= SEARCH_DEPTH; depth++) {
    directories = directories
      .flatMap((directory) => {
        const paths = namesIn(files, directory).map((name) => `${directory}/${name}`);
        found.push(...paths.filter((path) => AERON_FILE.test(path)));
        return paths.filter((path) => !/(\.rec|\/publications|\/images|\/node_modules)$/.test(path));
      })
      .slice(0, SEARCHED_NAMES_MAX)
      .filter((path) => ifReadable(() => files.kind(path)) === 'directory');
  }
  return found;
}

function namesIn(files: Files, directory: string): string[] {
  return ifReadable(() => files.list(directory)) ?? [];
}
