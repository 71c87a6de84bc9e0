// SPDX-License-Identifier: Apache-2.0
/** A member of the soak run: `soak-member.ts OPTIONS_AS_JSON`. It closes when its input ends. */
import { once } from 'node:events';
import { serve } from '@aeron/typed';
import { soakService } from './soak-service.ts';

const member = await serve(soakService, JSON.parse(process.argv[2] as string));
await once(process.stdin.resume(), 'end');
await member.close();
