// SPDX-License-Identifier: Apache-2.0
/** Changes of seals while an archive runs. */
import { joinSpans, spanOf } from '../checksum/epoch-spans.ts';
import type { Catalog } from './catalog.ts';
import { joinDamage } from './catalog-rules.ts';
import type { RecordingDescriptor } from './recording-descriptor.ts';
import type { Damage, SealRecord } from './seal-file.ts';

/** Protects what is recorded from this position on. Nothing may be written until `Catalog.pollDurable` agrees. */
export function beginEpoch(
  catalog: Catalog,
  descriptor: RecordingDescriptor,
  position: number,
): { readonly epoch: number; readonly spans: SealRecord['spans'] } {
  const seal = sealOf(catalog, descriptor);
  const spans = joinSpans(seal.spans, position, [spanOf(position, seal.generation + 1)]);
  if (seal.generation === 0 && position > descriptor.startPosition) {
    // Only the seal file shows that the older frames have no seals, so it must reach the disk before the catalog does.
    catalog.seals.store({ ...seal, spans, generation: 1 });
  }
  catalog.putSealed({ ...seal, spans }, 'later');
  return { epoch: seal.generation + 1, spans };
}

/** Notes damage for good. */
export function noteDamage(catalog: Catalog, descriptor: RecordingDescriptor, found: Damage): void {
  const seal = sealOf(catalog, descriptor);
  const damaged = { ...seal, damage: joinDamage(seal.damage, found) };
  catalog.seals.load(damaged); // clients must learn of it even if the disk takes no writes
  catalog.putSealed(damaged, 'later');
  catalog.pollDurable(descriptor.recordingId);
}

/** Lets a recording accept the frames of another one, whose segments are about to be moved to it. */
export function adoptEpochs(catalog: Catalog, source: RecordingDescriptor, destination: RecordingDescriptor): void {
  const [from, to] = [sealOf(catalog, source), sealOf(catalog, destination)];
  const generation = Math.max(from.generation, to.generation);
  if (generation > 0) {
    const spans =
      source.stopPosition === destination.startPosition
        ? joinSpans(from.spans, source.stopPosition, to.spans)
        : joinSpans(to.spans, source.startPosition, from.spans);
    catalog.seals.store({ ...to, generation: generation + 1, spans });
    catalog.putSealed({ ...to, generation, spans }, 'always');
  }
}

function sealOf(catalog: Catalog, descriptor: RecordingDescriptor): SealRecord {
  const { recordingId } = descriptor;
  const durablePosition = catalog.durablePosition(recordingId);
  return { generation: 0, spans: [], ...catalog.seals.get(recordingId), descriptor, durablePosition };
}
