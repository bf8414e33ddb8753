import type { OfflineObstacle, OfflineUser, SiteSignIn } from '@holdfast/api/contract/offline-sign-in'
import type { Command } from 'commander'
import { count, dateTime, print, printJson, printRows } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'

export const usersCommand = (): Command =>
  remoteCommand('users')
    .description('Show who could sign in at each site if its link failed now.')
    .argument('[name]', 'edge node name or id; default: all')
    .addHelpText(
      'after',
      '\nUsers who are not listed cannot sign in. For a disconnected site, the last known list is shown. With --json, each site is one line.',
    )
    .action(users)

const obstacleTexts: Record<OfflineObstacle, string> = {
  'turned-off': 'offline sign-in is off',
  'no-password': 'no cached password',
  'no-device': 'no approved device',
  'factor-overdue': 'second factor overdue',
}

async function users(edge: string | undefined, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const sites = await remote.api.offlineSignIn.sites.query({ edge })
  if (flags.json) {
    for (const site of sites) printJson(site)
    return
  }
  if (sites.length === 0) print('No edge node has joined.')
  for (const [i, site] of sites.entries()) {
    if (i > 0) print('')
    print(`${site.name}: ${summary(site)}`)
    if (site.leaseHours === null) continue
    printRows<OfflineUser>(site.users, {
      empty: 'Nobody has signed in at this site yet.',
      columns: [
        { title: 'name', value: (row) => row.name },
        { title: 'role', value: (row) => row.role },
        { title: 'can sign in', value: (row) => (row.canSignIn ? 'yes' : 'no') },
        { title: 'approved devices', value: (row) => row.approvedDevices },
        { title: 'reason', value: (row) => row.obstacles.map((each) => obstacleTexts[each]).join(', ') },
      ],
    })
  }
}

function summary({ status, leaseHours, leaseEndsAt, users }: SiteSignIn): string {
  if (leaseHours === null) return 'no list; this edge node has not reported its users yet.'
  const ready = count(users.filter(({ canSignIn }) => canSignIn).length, 'user')
  const list =
    leaseHours === 0
      ? 'offline sign-in is turned off.'
      : `${ready} can sign in during the first ${count(leaseHours, 'hour')} of an outage.`
  if (status === 'current') return list
  const lease =
    leaseEndsAt === null
      ? ''
      : ` The lease ${leaseEndsAt > Date.now() ? 'ends' : 'ended'} at ${dateTime(leaseEndsAt)}, unless a courier has renewed it.`
  return `${list}\nThe site does not answer; this is the last known list.${lease}`
}
