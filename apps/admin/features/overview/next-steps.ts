/** What a facility still lacks, or somebody waits for: shown until it is done. */
import type { BackupStatus } from '@holdfast/api/contract/backups'
import type { StatusView } from '@holdfast/api/contract/overview'
import { plural, t } from '@lingui/core/macro'
import { paths } from '../../lib/paths.ts'

interface NextStep {
  title: string
  text: string
  path: string
}

interface Known {
  status: Pick<StatusView, 'people' | 'channels' | 'devices'>
  /** Undefined for those who may not see it. */
  backups: Pick<BackupStatus, 'settings' | 'last'> | undefined
  may: (action: string) => boolean
}

/** Only steps that the signed-in person can take. */
export function nextSteps({ status, backups, may }: Known): NextStep[] {
  const { people, channels, devices } = status
  const steps: (NextStep & { isOpen: boolean; action: string })[] = [
    {
      isOpen: devices.pending > 0,
      action: 'devices.approve',
      title: plural(
        { count: devices.pending },
        { one: '# device waiting for approval', other: '# devices waiting for approval' },
      ),
      text: t`Verify the key thumbprint with the device’s user, then approve or reject the device.`,
      path: paths.devices(),
    },
    {
      isOpen: backups !== undefined && backups.settings.recipient === null,
      action: 'backups.setKey',
      title: t`Create a backup key`,
      text: t`Backups are encrypted with this key. Without it there are no backups, and a disk failure can destroy all data.`,
      path: paths.settings('backups'),
    },
    {
      isOpen: backups !== undefined && backups.settings.recipient !== null && backups.last.length === 0,
      action: 'backups.create',
      title: t`Create the first backup`,
      text: t`Then set a backup schedule, and keep a copy on another machine.`,
      path: paths.settings('backups'),
    },
    {
      isOpen: people <= 1,
      action: 'people.add',
      title: t`Add people`,
      text: t`Add them one at a time, or import a CSV file.`,
      path: paths.people(),
    },
    {
      isOpen: channels === 0,
      action: 'channels.create',
      title: t`Create a channel`,
      text: t`Channels are for teams, places or topics. Direct messages work without one.`,
      path: paths.channels(),
    },
  ]
  return steps
    .filter(({ isOpen, action }) => isOpen && may(action))
    .map(({ title, text, path }) => ({ title, text, path }))
}
