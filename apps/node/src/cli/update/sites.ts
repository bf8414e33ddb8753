/** Updates edge nodes and relays through the core, from any machine that is signed in. */
import { setTimeout as sleep } from 'node:timers/promises'
import { checkBundle } from '@holdfast/api/client/check-bundle'
import { passes } from '@holdfast/api/client/errors'
import { cancellableStates, type SiteUpdateState, type SiteView } from '@holdfast/api/contract/site-updates'
import { Command } from 'commander'
import { CommandError, exitCodes } from '../errors.ts'
import { bytes, note, print, printJson, printRows } from '../output.ts'
import { openRemote, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { uploadBundle } from './upload.ts'

const pollMs = 1000

interface Flags extends RemoteFlags {
  all?: boolean
  wait?: boolean
  again?: boolean
}

export function updateSitesCommand(): Command {
  const forSites = (name: string) =>
    remoteCommand(name)
      .argument('[sites...]', 'names or ids of edge nodes and relays')
      .option('--all', 'choose every site where this is possible')
  return new Command('sites')
    .description('update edge nodes and relays through the core')
    .addCommand(
      remoteCommand('list').description('show the version and update status of each site').action(list),
    )
    .addCommand(
      remoteCommand('upload')
        .description('store a bundle for the sites on the core, without installing it there')
        .argument('<bundle>', 'update bundle file on this machine')
        .action(upload),
    )
    .addCommand(
      forSites('send')
        .description('start sending the stored bundle to sites')
        .option('--wait', 'wait until the transfers have ended')
        .action(send),
    )
    .addCommand(
      forSites('install')
        .description('install the bundle at sites that have received it; each site restarts')
        .option('--again', 'install even if the site has rolled this bundle back before')
        .option('--wait', 'wait until each site is updated or has rolled back')
        .action(install),
    )
    .addCommand(
      forSites('cancel')
        .description('cancel a transfer or dismiss a failed update; the site deletes its copy of the bundle')
        .action(cancel),
    )
}

async function list(flags: Flags): Promise<void> {
  await using remote = await openRemote(flags)
  const { bundle, sites } = await remote.api.siteUpdates.list.query()
  if (flags.json) return printJson({ bundle, sites })
  print(bundle ? `Stored bundle: ${bundle.version} (${bytes(bundle.bytes)})` : 'The core stores no bundle.')
  show(sites)
}

async function upload(file: string, flags: Flags): Promise<void> {
  await using remote = await openRemote(flags)
  const stored = await uploadBundle(remote, { purpose: 'siteUpdates', path: file }, ({ siteUpdates }) =>
    checkBundle(siteUpdates),
  )
  if (flags.json) printJson(stored)
  else
    print(`The core stores Holdfast ${stored.version} for the sites. Next: holdfast update sites send --all`)
}

async function send(names: string[], flags: Flags): Promise<void> {
  await using remote = await openRemote(flags)
  const { bundle, sites: all } = await remote.api.siteUpdates.list.query()
  if (bundle === null)
    throw new CommandError('The core stores no bundle. Run: holdfast update sites upload FILE')
  const sites = choose(all, names, flags, ({ whyNotSend }) => whyNotSend)
  await remote.api.siteUpdates.send.mutate({ bundle: bundle.id, sites })
  await finish(remote, sites, flags, {
    during: ['sending'],
    goals: ['ready', 'requested', 'installing', 'updated'],
  })
}

async function install(names: string[], flags: Flags): Promise<void> {
  await using remote = await openRemote(flags)
  const again = flags.again === true
  const sites = choose((await remote.api.siteUpdates.list.query()).sites, names, flags, (site) =>
    site.whyNotInstall === null && site.update?.wasRolledBack && !again
      ? 'It has rolled this bundle back before. To retry it, add --again.'
      : site.whyNotInstall,
  )
  await remote.api.siteUpdates.install.mutate({ sites, again })
  await finish(remote, sites, flags, { during: ['requested', 'installing'], goals: ['updated'] })
}

async function cancel(names: string[], flags: Flags): Promise<void> {
  await using remote = await openRemote(flags)
  const sites = choose((await remote.api.siteUpdates.list.query()).sites, names, flags, ({ update }) =>
    update !== null && cancellableStates.includes(update.state) ? null : 'It has no update to cancel.',
  )
  await remote.api.siteUpdates.cancel.mutate({ sites })
  await finish(remote, sites, flags, { during: [], goals: ['cancelled'] })
}

/** With --all, it skips the sites that `whyNot` excludes and says so. The core checks named sites. */
function choose(
  sites: SiteView[],
  names: string[],
  flags: Flags,
  whyNot: (site: SiteView) => string | null,
): string[] {
  if (names.length > 0 === (flags.all === true)) throw new CommandError('Name the sites, or use --all.')
  if (!flags.all)
    return names.map((name) => {
      const site = sites.find((each) => each.id === name || each.name === name)
      if (site === undefined) throw new CommandError(`There is no edge node or relay named ${name}.`)
      return site.id
    })
  for (const site of sites) if (whyNot(site) !== null) note(`Skipped ${site.name}: ${whyNot(site)}`)
  const chosen = sites.filter((site) => whyNot(site) === null).map(({ id }) => id)
  if (chosen.length === 0) throw new CommandError('No site is eligible.')
  return chosen
}

/** Prints the chosen sites; with --wait, once none of them is in a state of `during`. */
async function finish(
  { api }: Remote,
  ids: string[],
  flags: Flags,
  { during, goals }: Record<'during' | 'goals', SiteUpdateState[]>,
): Promise<void> {
  const isIn = (states: SiteUpdateState[], { update }: SiteView) =>
    update !== null && states.includes(update.state)
  const shown = new Map<string, string>()
  for (; ; await sleep(pollMs)) {
    const view = await api.siteUpdates.list.query().catch((error: unknown) => {
      if (flags.wait && passes(error)) return null
      throw error
    })
    if (view === null) continue
    const sites = view.sites.filter(({ id }) => ids.includes(id))
    if (!flags.wait || !sites.some((site) => isIn(during, site))) {
      if (flags.wait && !sites.every((site) => isIn(goals, site))) process.exitCode = exitCodes.refused
      return flags.json ? printJson({ bundle: view.bundle, sites }) : show(sites)
    }
    for (const site of sites) {
      const line = `${site.name}: ${statusOf(site)}`
      if (shown.get(site.id) !== line) note(line)
      shown.set(site.id, line)
    }
  }
}

function show(sites: SiteView[]): void {
  printRows(sites, {
    json: false,
    empty: 'The facility has no edge nodes or relays.',
    columns: [
      { title: 'name', value: ({ name }) => name },
      { title: 'role', value: ({ role }) => role },
      { title: 'link', value: ({ isConnected }) => (isConnected ? 'up' : 'down') },
      { title: 'version', value: ({ version }) => version },
      { title: 'update', value: statusOf },
      { title: 'note', value: (site) => site.unsupported ?? site.update?.reason ?? null },
    ],
  })
}

function statusOf({ update }: SiteView): string | null {
  if (update === null) return null
  const { state, version, receivedBytes, bytes: total, minHoursLeft } = update
  if (state !== 'sending') return `${version} ${state}`
  const left = minHoursLeft ? `, at least ${minHoursLeft} h left` : ''
  return `${version} sending, ${Math.floor((receivedBytes / total) * 100)} %${left}`
}
