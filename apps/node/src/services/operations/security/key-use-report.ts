import { rmdir } from 'node:fs/promises'
import { joinTexts, msg } from '@holdfast/api/contract/node-text'
import type { Authority } from '../../../data/authority.ts'
import type { Host } from '../../../data/host.ts'
import { keptFor } from '../../../data/incidents.ts'
import { keyUses } from '../../../machine/boot/key-uses.ts'
import type { AppliancePaths } from '../../../machine/paths.ts'
import { utcValue } from '../../../platform/alerts.ts'
import { systemActor } from '../../../state/commands.ts'

/**
 * Raises an alert about each use of the disk recovery key. A use stays recorded until its audit event has committed.
 * @param proposer absent on edge nodes and relays, which cannot write audit events
 */
export async function reportKeyUses(
  paths: AppliancePaths,
  { folder, incidents }: Pick<Host, 'folder' | 'incidents'>,
  proposer?: Authority['proposer'],
): Promise<void> {
  const uses = keyUses(paths)
  for (const { place, at } of uses) {
    const event =
      place === 'boot'
        ? msg`The disk was unlocked with its recovery key at ${utcValue(at)}, so its TPM or machine has changed.`
        : msg`The console was unlocked with the disk recovery key at ${utcValue(at)}.`
    incidents.report({
      level: 'warning',
      code: `disk-key-used:${place}`,
      message: joinTexts([event, msg`If this is unexpected, check who can access that machine.`]),
      keepMs: keptFor.week,
    })
  }
  incidents.flush()
  for (const use of uses) {
    const detail = { name: folder.identity.nodeName, place: use.place, at: use.at }
    await proposer?.propose('audit.used', systemActor, { action: 'settings.disk-key-used', detail })
    await rmdir(use.folder)
  }
}
