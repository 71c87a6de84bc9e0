// SPDX-License-Identifier: Apache-2.0
/** The page docs/reference/DIAGNOSTICS.md, generated from the tables of diagnostics channels. */
import { CLIENT_CHANNELS } from '../../packages/client/src/conductor/client-diagnostics.ts';
import { DRIVER_CHANNELS } from '../../packages/driver/src/status/driver-diagnostics.ts';
import { GENERATED, markdownTable } from './markdown.ts';

const INTRODUCTION = `# Diagnostics channels

${GENERATED} To subscribe, see [diagnostics](../guides/operating/monitoring.md#diagnostics-and-metrics).`;

const CLIENT = `## Client channels

Each message also has \`clientId\`, \`clientName\` and \`aeronDirectory\`. The TypeScript types are in \`ClientDiagnosticMessages\`, exported by \`@aeron/client/low-level\`.`;

const DRIVER = `## Driver channels

Messages on these channels are published in the thread that launched the driver. Each message also has \`aeronDirectory\`, \`pid\` and \`threadingMode\`. The TypeScript types are in \`DriverDiagnosticMessages\`, exported by
\`@aeron/driver\`.`;

export function diagnosticsPage(): string {
  return [INTRODUCTION, CLIENT, channels(CLIENT_CHANNELS), DRIVER, channels(DRIVER_CHANNELS)].join('\n\n').concat('\n');
}

function channels(
  rows: Readonly<Record<string, { readonly doc: string; readonly fields: readonly string[] }>>,
): string {
  return markdownTable(
    ['channel', 'when', 'fields'],
    Object.entries(rows).map(([name, { doc, fields }]) => [
      `\`${name}\``,
      doc,
      fields.map((field) => `\`${field}\``).join(', '),
    ]),
  );
}
