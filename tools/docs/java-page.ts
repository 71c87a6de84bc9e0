// SPDX-License-Identifier: Apache-2.0
/** The page docs/reference/JAVA.md, generated from the tables in java-api. */
import { PACKAGES } from './java-api/classes.ts';
import { CLIENT_CLASSES } from './java-api/client-members.ts';
import { type AdviceRow, type ClassMap, namesOf, type PackageMap, REFERENCE, withoutPackage } from './java-api/rows.ts';
import { SERVER_CLASSES } from './java-api/server-members.ts';
import { GENERATED, markdownTable } from './markdown.ts';

export const CLASSES: readonly ClassMap[] = [...CLIENT_CLASSES, ...SERVER_CLASSES];

export function javaPage(): string {
  return `# Java's API in Node.js

${GENERATED}

Search this page for a class or method name from [Java Aeron](../interop.md#tested-versions), its logging agent, or Agrona. [Coming from Java](../guides/aeron/coming-from-java.md) has examples. These rules apply everywhere:

- A class member that keeps its Java name is a method if it is shown with \`()\`. Otherwise it is a property or an option, such as \`publication.isConnected\`.
- A method that blocks in Java returns a promise.
- Arguments that Java's compiler would reject fail at run time with \`INVALID_ARGUMENT\`. Examples are an unknown option, or \`undefined\`, \`NaN\`, a string or a fraction in place of an integer. An invalid or unknown setting passed to \`connect\` or \`launch\` fails with \`CONFIGURATION\`. \`AtomicBuffer\`, the flyweights and the descriptors of logs and frames do not check types.
- A \`long\` is a number up to 2^53, and a bigint beyond. For a count, a poll limit, a replay length, a \`timeoutMs\` or a timer deadline, \`Infinity\` and any huge number mean \`MAX_VALUE\`.
- A negative poll limit is rejected, whereas Java reads nothing. A channel with non-ASCII characters is rejected, whereas Java replaces them with \`?\`.
- A \`Context\` is a plain object of [options](CONFIG.md).
- \`(client)\` after a name means that \`@aeron/client\` exports it. In a table, it is left out for the entry point that comes first.

Aeron's \`codecs\` packages are generated code. Run [\`aeron-sbe\`](../guides/aeron/sbe.md) on Aeron's schemas to get them.

## Classes

${PACKAGES.map(packageSection).join('\n\n')}

## Methods and constants

Each section starts with the methods and constants that keep their Java names. It then lists the others, with their replacements.

${CLASSES.map(classSection).join('\n\n')}
`;
}

function packageSection({ title, same, other }: PackageMap): string {
  const rows = Object.entries(same).map(([entry, names]): AdviceRow => [names, `Same name, in \`@aeron/${entry}\`.`]);
  return `### ${title}\n\n${adviceTable([...rows, ...other], Object.keys(same)[0])}`;
}

function classSection({ java, ours, same, other, differences = [] }: ClassMap): string {
  const opening = `${adviceText(`{${ours}}`)} ${same === '' ? 'replaces it' : `has ${codeList(same)}`}.`;
  // Most classes have only a few such members, which need no table with its own header.
  const others = other.map(([names, advice]) => `- ${codeList(names)}: ${adviceText(advice)}`).join('\n');
  const list =
    differences.length > 0
      ? ['This class differs from Java in these ways:', differences.map((text) => `- ${text}`).join('\n')]
      : [];
  return [`### ${withoutPackage(java)}`, opening, ...(others === '' ? [] : [others]), ...list].join('\n\n');
}

function adviceTable(rows: readonly AdviceRow[], usualEntry: string | undefined): string {
  return markdownTable(
    ['Java', 'Node.js'],
    rows.map(([names, advice]) => [codeList(names), adviceText(advice, usualEntry)]),
  );
}

function adviceText(advice: string, usualEntry?: string): string {
  return advice.replace(
    REFERENCE,
    (_, entry, name) => `\`${name}\`${entry === undefined || entry === usualEntry ? '' : ` (${entry})`}`,
  );
}

function codeList(names: string): string {
  return namesOf(names)
    .map((name) => `\`${name}\``)
    .join(', ');
}
