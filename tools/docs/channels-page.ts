// SPDX-License-Identifier: Apache-2.0
/** The page docs/reference/CHANNELS.md, generated from the table of channel parameters. */
import { URI_PARAMETERS } from '../../packages/codecs/src/uri/uri-parameters.ts';
import { GENERATED, markdownTable } from './markdown.ts';

const INTRODUCTION = `# Channels

${GENERATED} Examples of each kind of channel: [IPC](../guides/aeron/ipc.md), [UDP](../guides/aeron/udp.md).

A channel is a URI: \`aeron:ipc\` or \`aeron:udp\`, a question mark, and parameters with \`|\` between them:
\`aeron:udp?endpoint=224.20.30.39:24326|interface=localhost|term-length=64k\`. A spy has \`aeron-spy:\` in front. \`channelUri({ … })\` and
\`ChannelUriStringBuilder\` build and validate one from the names in the second column. A parameter that is not in this table is ignored, as in Java Aeron;
if a channel is rejected, the error lists the unknown parameters too.

**For**: P publications, S subscriptions, D destinations, C clients. [Durations and sizes](CONFIG.md#durations-and-sizes) are written as everywhere else. If a channel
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
