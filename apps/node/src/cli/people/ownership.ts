/** `holdfast ownership`, and the notes of the commands that end an owner's rights. */
import { hasExposedTokens, type Owned, type ResourceView } from '@holdfast/api/contract/ownership'
import { Command } from 'commander'
import { CommandError, UsageError } from '../errors.ts'
import { type Column, indented, note, print, printJson, printRows, table } from '../output.ts'
import { openRemote, provenCommand, type Remote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { findPerson } from '../resolve.ts'

type Api = Remote['api']

export const ownershipCommand = (): Command =>
  new Command('ownership')
    .addCommand(
      remoteCommand('list')
        .description('List the programs, delivery rules and outgoing connections with their owners.')
        .option('--owner <name>', 'only those of this person')
        .option('--needs-owner', 'only those that need a new owner')
        .action(list),
    )
    .addCommand(
      provenCommand(remoteCommand('take-over'))
        .description('Become the owner. What was paused sends data again, so check its destination first.')
        .argument('<names...>', 'names or ids, as shown by holdfast ownership list')
        .option('--keep-tokens', "confirm that the previous owner has no copy of a paused program's token")
        .action(takeOver),
    )

/** For the column "owner" of a list. */
export function ownerText({ owner, isPaused }: Owned): string | null {
  const state = [owner?.hasLapsed && 'needs a new owner', isPaused && 'paused'].filter(Boolean).join(', ')
  return state === '' ? (owner?.name ?? null) : `${owner?.name ?? 'unknown'} (${state})`
}

const columns: Column<ResourceView>[] = [
  { title: 'name', value: (row) => row.name },
  { title: 'kind', value: (row) => row.kind },
  { title: 'sends to', value: (row) => row.destination },
  { title: 'owner', value: ownerText },
]

async function list(flags: RemoteFlags & { owner?: string; needsOwner?: boolean }): Promise<void> {
  await using remote = await openRemote(flags)
  const owner = flags.owner === undefined ? undefined : (await findPerson(remote.api, flags.owner)).id
  const all = await remote.api.ownership.list.query({ owner })
  printRows(flags.needsOwner ? all.filter((row) => row.owner?.hasLapsed) : all, {
    json: flags.json,
    empty: flags.needsOwner ? 'Nothing needs a new owner.' : 'There are no programs, rules or connections.',
    columns,
  })
}

function find(all: readonly ResourceView[], reference: string): ResourceView {
  const [found, ...others] = all.filter(({ id, name }) => id === reference || name === reference)
  if (found === undefined)
    throw new CommandError(
      `There is no program, rule or connection "${reference}". See: holdfast ownership list`,
    )
  if (others.length > 0) {
    const choices = [found, ...others].map(({ id, kind }) => `${id} (${kind})`).join(', ')
    throw new UsageError(`Several have the name "${reference}". Give one of these ids: ${choices}`)
  }
  return found
}

async function takeOver(references: string[], flags: RemoteFlags & { keepTokens?: boolean }): Promise<void> {
  await using remote = await openRemote(flags)
  const all = await remote.api.ownership.list.query({})
  const chosen = [...new Set(references.map((reference) => find(all, reference)))]
  const ids = chosen.map(({ id }) => id)
  const exposed = flags.keepTokens ? undefined : chosen.find(hasExposedTokens)
  if (exposed !== undefined)
    throw new CommandError(
      `The previous owner of ${exposed.name} may still have its token. Replace it, which also makes you the owner: holdfast token rotate ${exposed.name} --overlap 0h\nIf they have no copy, add --keep-tokens.`,
    )
  await remote.api.ownership.takeOver.mutate({ ids, keepTokens: flags.keepTokens })
  for (const { id, kind, name, isPaused } of chosen) {
    if (flags.json) printJson({ id, kind, name })
    else print(isPaused ? `You now own ${name}, which is no longer paused.` : `You now own ${name}.`)
    if (kind === 'program' && !isPaused)
      note(
        `If the previous owner may have kept its token, replace it: holdfast token rotate ${name} --overlap 0h`,
      )
  }
}

/**
 * Tells on standard error what needs a new owner. The change has succeeded by then, so a failed query is no error: the caller may have
 * lost their own role, or the node may run the previous release.
 * @param owner a person's ID; absent: everybody
 */
export async function noteLapsedOwners(api: Api, owner?: string): Promise<void> {
  const all = await api.ownership.list.query({ owner }).catch(() => [])
  const lapsed = all.filter((row) => row.owner?.hasLapsed)
  if (lapsed.length === 0) return
  note('These need a new owner. Those that send data are paused; sources keep posting and ringing.')
  for (const line of table(lapsed, columns)) note(indented(line))
  note('Remove each of them, or take it over: holdfast ownership take-over NAME')
}
