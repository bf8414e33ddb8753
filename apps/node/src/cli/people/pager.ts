import type { Api } from '@holdfast/api/client/api'
import { subscribeLink } from '@holdfast/api/contract/pager-link'
import {
  type AddedPager,
  type PagerSite,
  type PagerView,
  pagerOfflineAlertMinutes,
} from '@holdfast/api/contract/pagers'
import { Command } from 'commander'
import { CommandError } from '../errors.ts'
import { age, facts, note, print, printJson, printRows } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'

export function pagerCommand(): Command {
  const named = (name: string, summary: string): Command =>
    remoteCommand(name).description(summary).argument('<pager>', 'pager id, or its name if that is unique')
  return new Command('pager')
    .addCommand(
      remoteCommand('add')
        .description('Register an Android phone with the ntfy app as your pager, and show its password once.')
        .argument('<name>', 'name of the phone')
        .action(add),
    )
    .addCommand(remoteCommand('list').description('List your pagers.').action(list))
    .addCommand(named('test', 'Ring one of your pagers.').action(test))
    .addCommand(
      named(
        'offline-alert',
        `Alert staff when one of your pagers is offline for ${pagerOfflineAlertMinutes} minutes. Only staff can turn this off.`,
      ).action(enableOfflineAlert),
    )
    .addCommand(
      named(
        'remove',
        'Revoke one of your pagers: it is disconnected, and its password stops working.',
      ).action(remove),
    )
}

async function add(name: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const pager = await remote.api.pagers.add.mutate({ name })
  if (flags.json) printJson(pager)
  else for (const line of await setupSteps(pager)) print(line)
}

/** The user comes before the subscription, because the app does not reconnect when a user is added. */
async function setupSteps({
  id,
  url,
  server,
  isSiteName,
  topic,
  user,
  password,
  status,
  approvalCode,
  sites = [],
}: AddedPager): Promise<string[]> {
  const { default: encodeQR } = await import('qr')
  const indented = (lines: string[]) => lines.map((line) => `   ${line}`)
  const credentials = facts([
    ['Service URL', server],
    ['Username', user],
    ['Password', password],
  ])
  const pending = `The pager does not ring until an administrator approves it. Approval code: ${approvalCode}`
  return [
    '1. Install the ntfy app on the Android phone, and allow its notifications.',
    isSiteName
      ? "2. Make sure that the phone trusts your organization's CA, as a managed phone usually does."
      : `2. Install the facility's CA certificate on the phone: ${server}/trust`,
    '3. In ntfy, select Settings, Manage users, Add new user. The password is shown only once.',
    ...indented(credentials),
    `4. Scan this QR code, or subscribe to the topic ${topic} with "Use another server".`,
    ...indented([...encodeQR(subscribeLink(url), 'ascii').trimEnd().split('\n'), subscribeLink(url)]),
    '5. Turn off battery optimisation for ntfy, and turn on "Keep alerting for highest priority" in its settings.',
    `6. Lock the phone and run: holdfast pager test ${id}`,
    '',
    `The app does not warn when the phone has no network. For a duty phone, run: holdfast pager offline-alert ${id}`,
    ...sites.map(outageText),
    ...(status === 'pending' ? ['', pending] : []),
  ]
}

async function list(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const rows: PagerView[] = await remote.api.pagers.mine.query()
  printRows(rows, {
    json: flags.json,
    empty: 'You have no pagers. Add one with "holdfast pager add NAME".',
    columns: [
      { title: 'id', value: (row) => row.id },
      { title: 'name', value: (row) => row.name },
      { title: 'status', value: statusOf },
      { title: 'last seen', value: (row) => age(row.lastSeenAt), right: true },
      { title: 'url', value: (row) => row.url },
      {
        title: 'offline alert',
        value: ({ offlineAlertMinutes: minutes }) => (minutes ? `${minutes} min` : '-'),
      },
    ],
  })
  if (flags.json) return
  for (const { name, sites = [] } of rows) for (const site of sites) note(`${name}: ${outageText(site)}`)
}

function outageText({ name, unreplicated, unreplicatedCount }: PagerSite): string {
  const local = `While the link of ${name} is down, only messages sent at that site ring.`
  if (unreplicatedCount === 0) return local
  const more = unreplicatedCount - unreplicated.length
  const channels = unreplicated.map((each) => `#${each}`).join(', ') + (more > 0 ? ` and ${more} more` : '')
  return `${local} These channels do not ring during an outage: ${channels}.`
}

async function enableOfflineAlert(reference: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { id, name } = await findPager(remote.api, reference)
  const { minutes } = await remote.api.pagers.enableOfflineAlert.mutate({ id })
  if (flags.json) printJson({ id, name, minutes })
  else print(`Staff are alerted when the pager ${name} is offline for ${minutes} min.`)
}

function statusOf({ status, approvalCode, isConnected }: PagerView): string {
  if (status === 'pending') return `pending, approval code ${approvalCode}`
  return isConnected ? 'connected' : 'not connected'
}

async function test(reference: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { id, name } = await findPager(remote.api, reference)
  await remote.api.pagers.test.mutate({ id })
  if (flags.json) printJson({ id, name })
  else print(`Sent a test notification to the pager ${name}.`)
}

async function remove(reference: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { id, name } = await findPager(remote.api, reference)
  await remote.api.pagers.remove.mutate({ id })
  if (flags.json) printJson({ id, name })
  else print(`Revoked the pager ${name}. Its notifications stay on the phone until you unsubscribe in ntfy.`)
}

async function findPager(api: Api, reference: string): Promise<PagerView> {
  const named = (await api.pagers.mine.query()).filter(
    ({ id, name }) => id === reference || name === reference,
  )
  const [pager] = named
  if (pager === undefined) throw new CommandError(`You have no pager called "${reference}".`)
  if (named.length === 1) return pager
  const ids = named.map(({ id }) => id).join(', ')
  throw new CommandError(`${named.length} pagers are called "${reference}". Specify one by id: ${ids}.`)
}
