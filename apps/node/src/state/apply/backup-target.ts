/** The backup target and its credentials are replicated settings, which edge nodes do not receive. */
import { type BackupTarget, targetLocation } from '@holdfast/api/contract/backup-target'
import { type Handler, type Handlers, refuse } from '../applying.ts'
import { storeSetting } from '../store-setting.ts'

export const targetSettingKeys = { target: 'backup-target', sshKey: 'backup-ssh-key' } as const

export interface StoredTarget {
  target: BackupTarget | null
  /** The encrypted password. */
  sealed: string | null
  setAt: number
}

export interface StoredSshKey {
  publicKey: string
  /** The encrypted private key. */
  sealed: string
}

export const staleTargetText = 'Someone else changed the backup target; reload it and try again.'

const setTarget: Handler<Omit<StoredTarget, 'setAt'> & { version: number }> = (
  applying,
  { version, target, sealed },
  actor,
) => {
  const current = applying.directory.settings.get(targetSettingKeys.target)
  if ((current?.version ?? 0) !== version) refuse('conflict', staleTargetText)
  const before = (current?.value as StoredTarget | undefined)?.target ?? null
  storeSetting(applying, targetSettingKeys.target, { target, sealed, setAt: applying.at })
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
const setSshKey: Handler<StoredSshKey> = (applying, { publicKey, sealed }, actor) => {
  if (applying.directory.settings.has(targetSettingKeys.sshKey)) return
  storeSetting(applying, targetSettingKeys.sshKey, { publicKey, sealed })
  applying.audit(actor, { action: 'backup.ssh-key-created', target: 'facility', detail: { publicKey } })
}

export const backupTargetHandlers = {
  'backup.target': { apply: setTarget, by: 'person', feature: 'backupTargets' },
  'backup.sshKey': { apply: setSshKey, by: 'person', feature: 'backupTargets' },
} satisfies Handlers
