import { targetLocation } from '@holdfast/api/contract/backup-target'
import { type Handler, type Handlers, refuse } from '../applying.ts'
import type { Setting } from '../settings/table.ts'
import { storeSetting } from '../store-setting.ts'
import { dropOwner, setOwner } from './ownership.ts'

export const staleTargetText = 'Someone else changed the backup target; reload it and try again.'

const setTarget: Handler<Omit<Setting<'backup-target'>, 'setAt'> & { version: number }> = (
  applying,
  { version, target, sealed },
  actor,
) => {
  if (applying.directory.settings.version('backup-target') !== version) refuse('conflict', staleTargetText)
  const before = applying.directory.settings.get('backup-target').target ?? null
  storeSetting(applying, 'backup-target', { target, sealed, setAt: applying.at })
  // A copy on another node does not leave the facility, so it never pauses.
  if (target === null || target.kind === 'node') dropOwner(applying, 'backup-target')
  else setOwner(applying, 'backup-target', actor)
  applying.audit(actor, {
    action: 'backup.target-changed',
    target: 'facility',
    detail: {
      location: { before: before && targetLocation(before), after: target && targetLocation(target) },
      hostKey: target?.kind === 'sftp' ? (target.hostKey ?? null) : null,
    },
  })
}

/** The first key stays, because a server may already trust it. */
const setSshKey: Handler<Setting<'backup-ssh-key'>> = (applying, { publicKey, sealed }, actor) => {
  if (applying.directory.settings.has('backup-ssh-key')) return
  storeSetting(applying, 'backup-ssh-key', { publicKey, sealed })
  applying.audit(actor, { action: 'backup.ssh-key-created', target: 'facility', detail: { publicKey } })
}

const replaceSshKey: Handler<Setting<'backup-ssh-key'>> = (applying, { publicKey, sealed }, actor) => {
  const before = applying.directory.settings.get('backup-ssh-key')?.publicKey ?? null
  storeSetting(applying, 'backup-ssh-key', { publicKey, sealed })
  applying.audit(actor, {
    action: 'backup.ssh-key-replaced',
    target: 'facility',
    detail: { publicKey, before },
  })
}

export const backupTargetHandlers = {
  'backup.target': { apply: setTarget, by: 'person' },
  'backup.sshKey': { apply: setSshKey, by: 'person' },
  'backup.replaceSshKey': { apply: replaceSshKey, by: 'person' },
} satisfies Handlers
