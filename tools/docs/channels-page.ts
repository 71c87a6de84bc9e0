// SPDX-License-Identifier: Apache-2.0
/** The page docs/reference/CHANNELS.md, generated from the table of channel parameters. */
import { URI_PARAMETERS } from '../../packages/codecs/src/uri/uri-parameters.ts';
import { GENERATED, markdownTable } from './markdown.ts';

const INTRODUCTION = `# Channels

${GENERATED} Examples of each kind of channel: [IPC](../guides/aeron/ipc.md), [UDP](../guides/aeron/udp.md).

A channel is a URI: \`aeron:ipc\` or \`aeron:udp\`, a question mark, and parameters with \`|\` between them:
\`aeron:udp?endpoint=224.20.30.39:24326|interface=localhost|term-length=64k\`. The channel of a spy has the prefix \`aeron-spy:\`. \`channelUri({ … })\` and
\`ChannelUriStringBuilder\` build and validate a channel URI from the names in the column "in code". A parameter that is not in this table is ignored, as in Java Aeron;
but a near miss of a known name, such as \`sessionId\`, is rejected. The \`asyncAdd…\` calls, which servers use for their peers' channels, only log a warning.

The column **for** shows what a parameter applies to: publications (P), subscriptions (S), destinations (D) or clients (C). [Durations and sizes](CONFIG.md#durations-and-sizes) have the same format as in settings. If a channel
omits a parameter, a driver setting applies: [CONFIG](CONFIG.md) lists the parameter next to that setting.`;

export function channelsPage(): string {
  const rows = Object.entries(URI_PARAMETERS).map(([key, { name, kind, sides, doc }]) => [
    `\`${name}\``,
    `\`${key}\``,
    `\`${kind.name}\``,
    sides,
    doc,
  ]);
  const table = markdownTable(['parameter', 'in code', 'value', 'for', 'meaning'], rows);
  return `${INTRODUCTION}\n\n${table}\n`;
}
