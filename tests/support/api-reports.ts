// SPDX-License-Identifier: Apache-2.0
/** Reads lists from the API reports, so that a test can't forget a new part of the API. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const REPORTS = join(__dirname, '..', '..', 'tools', 'api', 'reports');

/** A line of a report. */
export interface ApiLine {
  /** The name of the report, such as `client-low-level`. */
  readonly report: string;
  /** The keyword of the export that the line belongs to, such as `class`. */
  readonly kind: string;
  /** The name of that export. */
  readonly owner: string;
  /** Undefined unless the line starts a member. */
  readonly member: string | undefined;
  readonly isMethod: boolean;
  readonly text: string;
}

export function apiLines(reportName = /./): ApiLine[] {
  const reports = readdirSync(REPORTS).map((name) => name.replace('.api.md', ''));
  return reports
    .filter((report) => reportName.test(report))
    .flatMap((report) => {
      let [kind, owner] = ['', ''];
      return readFileSync(join(REPORTS, `${report}.api.md`), 'utf8')
        .split(/\r?\n/)
        .map((text): ApiLine => {
          [, kind = kind, owner = owner] = /^export (?:abstract )?(\w+) (\w+)/.exec(text) ?? [];
          const [, getter, member, sign] =
            /^ {4}(?:static |readonly |abstract )*(get )?(\w+)\??([(<:])/.exec(text) ?? [];
          return {
            report,
            kind,
            owner,
            member,
            isMethod: getter === undefined && sign !== undefined && sign !== ':',
            text,
          };
        });
    });
}

/** The names of the methods of a class or an interface. */
export function methodsOf(name: string): string[] {
  const lines = apiLines().filter(({ owner, isMethod }) => owner === name && isMethod);
  return [...new Set(lines.map(({ member }) => member as string))];
}
