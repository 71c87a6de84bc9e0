// SPDX-License-Identifier: Apache-2.0
import { BufferClaim } from '@aeron/client/internal';
import { AtomicBuffer } from '@aeron/core/internal';
import { OpenClaims } from './open-claims.ts';
import { UnackedMessages } from './unacked-messages.ts';

const NONE = Number.POSITIVE_INFINITY;
const HEADER_LENGTH = 32;
const FRAME_LENGTH = 64;

/** Opens claims at the positions 0, 64 and so on. */
function start(count: number) {
  const log = AtomicBuffer.allocate(1024);
  const logClaims = new Set<BufferClaim>();
  const publication = {
    isClosed: false,
    isBackPressured: false,
    position: 0,
    tryClaim(length: number, claim: BufferClaim) {
      if (this.isBackPressured) {
        return -2;
      }
      logClaims.add(claim);
      log.putInt32(this.position, -(HEADER_LENGTH + length));
      log.putUint16(this.position + 6, 1);
      claim.wrap(log, this.position, HEADER_LENGTH + length);
      this.position += HEADER_LENGTH + length;
      return this.position;
    },
  };
  const claims = new OpenClaims(new UnackedMessages(0));
  const tryClaim = (claim: BufferClaim) =>
    claims.tryClaim(publication as never, publication.position, FRAME_LENGTH - HEADER_LENGTH, claim);
  const open = Array.from({ length: count }, () => new BufferClaim());
  open.forEach(tryClaim);
  return { log, logClaims, publication, claims, tryClaim, open: open as [BufferClaim, BufferClaim] };
}

it.each([
  [0, 1],
  [1, 0],
] as const)(
  'of two claims that are committed after an interruption, the earlier one is unsent: order=%d,%d',
  (a, b) => {
    const { claims, open, publication } = start(2);
    publication.isClosed = true;
    open[a].commit();
    open[b].commit();
    expect([claims.hasOpenClaims, claims.unsentPosition]).toEqual([false, 0]);
    claims.clearLatePosition();
    expect(claims.unsentPosition).toBe(NONE);
  },
);

it('a claim is unsent until its commit has copied it to the log', () => {
  const { claims, log, open } = start(2);
  expect([claims.unsentPosition, open[0].length]).toEqual([0, FRAME_LENGTH - HEADER_LENGTH]);
  open[0].putInt32(0, 42);
  open[0].commit();
  expect([log.getInt32(0), log.getInt32(HEADER_LENGTH)]).toEqual([FRAME_LENGTH, 42]);
  expect([claims.hasOpenClaims, claims.unsentPosition]).toEqual([true, FRAME_LENGTH]);
  open[1].commit();
  expect([claims.hasOpenClaims, claims.unsentPosition]).toEqual([false, NONE]);
});

it.each([FRAME_LENGTH, 0])(
  'a claim that the driver has padded or zeroed is late, unless aborted: length=%d',
  (length) => {
    const { claims, log, open } = start(2);
    log.putInt32(0, length);
    log.putInt32(FRAME_LENGTH, length);
    open[0].abort();
    open[1].commit();
    expect(claims.unsentPosition).toBe(FRAME_LENGTH);
  },
);

it('a failed claim is not open, and a finished claim is reused', () => {
  const { claims, logClaims, open, publication, tryClaim } = start(1);
  open[0].commit();
  expect([tryClaim(open[0]), logClaims.size]).toEqual([2 * FRAME_LENGTH, 1]);
  publication.isBackPressured = true;
  expect(tryClaim(new BufferClaim())).toBe(-2);
  open[0].commit();
  expect(claims.hasOpenClaims).toBe(false);
});
