// SPDX-License-Identifier: Apache-2.0
import { ChannelUri } from '@aeron/codecs/internal';
import type { ConsensusModuleConfig } from './consensus-module-config.ts';

/** The channels on which a member accepts requests and log entries. Its archive checks its own channel. */
export function listeningChannels(config: ConsensusModuleConfig): ChannelUri[] {
  const { ingressEndpoint, consensusEndpoint, logEndpoint, catchupEndpoint } = config.member;
  const withEndpoint = (channel: string, endpoint: string): ChannelUri => {
    const uri = ChannelUri.parse(channel);
    if (uri.isUdp && !uri.containsKey('endpoint')) {
      uri.put('endpoint', endpoint);
    }
    return uri;
  };
  return [
    withEndpoint(config.ingressChannel, ingressEndpoint),
    withEndpoint(config.consensusChannel, consensusEndpoint),
    withEndpoint(config.logChannel, logEndpoint),
    withEndpoint('aeron:udp', catchupEndpoint),
  ];
}
