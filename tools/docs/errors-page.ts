// SPDX-License-Identifier: Apache-2.0
/** The page docs/reference/ERRORS.md, generated from the tables of error codes and of the error classes themselves. */
import { ARCHIVE_ERROR_CODES, ArchiveError } from '../../packages/archive/src/common/archive-error.ts';
import {
  AeronError,
  AgentTerminationError,
  ConfigurationError,
  ERROR_CODES,
} from '../../packages/base/src/values/aeron-error.ts';
import { INFO_CODES } from '../../packages/base/src/values/info-codes.ts';
import { WARNING_CODES } from '../../packages/base/src/values/warning-codes.ts';
import { OFFER_RESULTS } from '../../packages/client/src/publication/offer-result.ts';
import {
  ChannelEndpointError,
  ClientTimeoutError,
  ConductorServiceTimeoutError,
  DriverTimeoutError,
  RegistrationError,
} from '../../packages/client/src/waiting/client-errors.ts';
import { ERROR_CODE_ROWS } from '../../packages/codecs/src/command/error-code.ts';
import { FINDING_CODES } from '../../packages/driver/src/observe/finding-codes.ts';
import { GENERATED, markdownTable } from './markdown.ts';

const INTRODUCTION = `# Errors

${GENERATED} For common errors and their fixes, see [troubleshooting](../guides/operating/troubleshooting.md).`;

const AERON_ERRORS = `## AeronError

Operational failures are \`AeronError\`s. Their \`code\` never changes its meaning: check it with \`isAeronError(error, 'TIMEOUT')\`, not the
class or message. \`message\` states what failed, with \`name=value\` pairs, and often what to do; \`cause\` is the underlying error. \`category\`
is \`ERROR\` unless the table names another, and \`WARN\` for warnings. \`FATAL\` means that the client or driver cannot continue. Some codes have a subclass with more fields.

Wrong types and impossible states do not throw an \`AeronError\`: they are programming errors (\`TypeError\`, \`AssertionError\`).`;

const WARNINGS = `## Warnings

A warning is an \`AeronError\` too. Its code appears in [the log](../guides/operating/monitoring.md#logging). The reasons why a member is not ready are also logged with these codes.`;

const DRIVER_ERRORS = `## Driver error codes

A \`RegistrationError\` has the driver's error code: its name in \`errorCode\`, its number in \`errorCodeValue\`. The numbers are Aeron's. They are
also used in error frames, which a receiver sends to tell a publisher that its stream was rejected.`;

const ARCHIVE_ERRORS = `## Archive error codes

An \`ArchiveError\` has the archive's error code: its name in \`errorCode\`, its number in \`errorCodeValue\`. The numbers are Aeron's.`;

const OFFERS = `## Results of an offer

\`offer\` and \`tryClaim\` do not throw when a message cannot be written now. They return the stream position after the message, or one of these codes.
\`errorString(result)\` returns the name, and \`isRetryable(result)\` returns whether a retry may succeed.`;

/** Error code → properties besides those of every AeronError. */
const CLASSES: readonly AeronError[] = [
  new ConfigurationError(''),
  new RegistrationError(1, 1, ''),
  new DriverTimeoutError(''),
  new ClientTimeoutError(''),
  new ConductorServiceTimeoutError(''),
  new ArchiveError('GENERIC', ''),
  new ChannelEndpointError(1, ''),
  new AgentTerminationError(''),
];

export function errorsPage(): string {
  const codes = Object.keys(ERROR_CODES) as (keyof typeof ERROR_CODES)[];
  return [
    INTRODUCTION,
    AERON_ERRORS,
    markdownTable(['code', 'meaning'], codes.map(codeRow)),
    WARNINGS,
    conditionsTable(WARNING_CODES),
    '## State changes\n\nThese log messages have the level `info`.',
    conditionsTable(INFO_CODES),
    '## Findings\n\n`aeron-stat --explain` and [`aeron-view`](../guides/operating/monitoring.md) report these findings.',
    conditionsTable(FINDING_CODES),
    DRIVER_ERRORS,
    reasonsTable(ERROR_CODE_ROWS),
    ARCHIVE_ERRORS,
    reasonsTable(ARCHIVE_ERROR_CODES),
    OFFERS,
    markdownTable(
      ['number', 'name', 'retryable', 'cause and fix'],
      OFFER_RESULTS.map(({ code, name, isRetryable, advice }) => [
        code,
        `\`${name}\``,
        isRetryable ? 'yes' : 'no',
        advice,
      ]),
    ),
  ]
    .join('\n\n')
    .concat('\n');
}

function reasonsTable(
  rows: Readonly<Record<string, { readonly value: number; readonly doc: string; readonly advice?: string }>>,
): string {
  return markdownTable(
    ['number', 'name', 'meaning'],
    Object.entries(rows).map(([name, { value, doc, advice = '' }]) => [
      value,
      `\`${name}\``,
      `${doc} ${advice}`.trim(),
    ]),
  );
}

function conditionsTable(conditions: Readonly<Record<string, string>>): string {
  return markdownTable(
    ['code', 'reported only if'],
    Object.entries(conditions).map(([code, condition]) => [`\`${code}\``, condition]),
  );
}

function codeRow(code: keyof typeof ERROR_CODES): readonly string[] {
  const { category, doc } = ERROR_CODES[code];
  const categoryText = category === 'ERROR' ? '' : ` It is \`${category}\`.`;
  return [`\`${code}\``, doc + categoryText + classText(CLASSES.find((each) => each.code === code))];
}

function classText(example: AeronError | undefined): string {
  if (example === undefined) {
    return '';
  }
  const common = Object.keys(new AeronError('AERON', ''));
  const own = Object.keys(example).filter((name) => !common.includes(name));
  const fields = own.length === 0 ? '' : `, with ${own.map((name) => `\`${name}\``).join(', ')}`;
  return ` Class \`${example.name}\`${fields}.`;
}
