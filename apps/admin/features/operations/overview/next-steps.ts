/** Set-up tasks and pending approvals, shown until they are done. A problem belongs in `problems.ts` instead. */
import type { StatusView } from '@holdfast/api/contract/overview'
import { plural, t } from '@lingui/core/macro'
import { paths } from '../../../lib/paths.ts'

interface NextStep {
  title: string
  text: string
  path: string
  /** The user may mark the step as done, under this key. */
  markAs?: 'dns' | 'trust' | 'shared-address'
}

interface Known {
  status: Pick<StatusView, 'people' | 'channels' | 'devices'>
  may: (action: string) => boolean
  /** Keys of the steps that were marked as done. */
  marked: string[]
  /** The node's name in the facility's domain, and the host by which this page was opened. */
  host: string | null
  pageHost: string
  /** `pageHost` has a site certificate. */
  isSiteName?: boolean
  /** True only for a cluster. */
  lacksSharedAddress?: boolean
  /** The facility has a backup, but nobody has confirmed that its key was saved. */
  lacksBackupTest?: boolean
}

/** Only steps that the signed-in person can take. */
export function nextSteps(known: Known): NextStep[] {
  const { status, may, marked, host, pageHost, lacksSharedAddress = false, lacksBackupTest = false } = known
  const { people, channels, devices } = status
  const steps: (NextStep & { isOpen: boolean; action: string })[] = [
    {
      isOpen: devices.pending > 0,
      action: 'devices.approve',
      title: plural(
        { count: devices.pending },
        { one: '# device waiting for approval', other: '# devices waiting for approval' },
      ),
      text: t`Compare the approval code with the device’s user, then approve or reject the device.`,
      path: paths.devices(),
    },
    {
      isOpen: lacksSharedAddress,
      action: 'sharedAddress.set',
      title: t`Give the cluster a shared address`,
      text: t`Pagers and equipment then keep working when a node fails. A load balancer does the same.`,
      path: paths.nodesView('availability'),
      markAs: 'shared-address',
    },
    {
      // A page that was opened by a name in the facility's domain proves that DNS works.
      isOpen: host !== null && !known.isSiteName && !`.${pageHost}`.endsWith(host.slice(host.indexOf('.'))),
      action: 'discovery.dns',
      title: t`Add the facility’s names to your DNS`,
      text: t`Passkeys work only by name, and a name survives a change of address.`,
      path: paths.ownNode('discovery'),
      markAs: 'dns',
    },
    {
      isOpen: !known.isSiteName,
      action: 'auth.me',
      title: t`Trust the facility’s CA on this computer`,
      text: t`The browser then stops warning about the certificate.`,
      path: paths.trust(),
      markAs: 'trust',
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
      // The helpdesk may create a channel in the chat, but may not open this page.
      action: 'channels.listAll',
      title: t`Create a channel`,
      text: t`Channels are for teams, places or topics. Direct messages work without one.`,
      path: paths.channels(),
    },
    {
      isOpen: lacksBackupTest,
      action: 'backups.test',
      title: t`Test a backup`,
      text: t`The test confirms that you have the backup key from set-up. No backup can be restored without it.`,
      path: paths.backups(),
    },
  ]
  return steps.filter(
    ({ isOpen, action, markAs }) => isOpen && may(action) && !(markAs && marked.includes(markAs)),
  )
}
