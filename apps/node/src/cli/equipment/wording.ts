/** `holdfast equipment wording`. */
import type { Api } from '@holdfast/api/client/api'
import type { UnconfirmedWording, WordingView } from '@holdfast/api/contract/equipment'
import { sourceRuleLimits, storedWording } from '@holdfast/api/contract/source-rules'
import { Command } from 'commander'
import { CommandError } from '../errors.ts'
import { type Column, count, dateTime, excerpt, note, print, printJson, printRows } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { excerptLength } from './inputs.ts'
import { sourceArgumentHelp, sourceCommand } from './source.ts'

type Reviewed = UnconfirmedWording & { source: string }

/** An ID can begin with a hyphen, which would make it an option. */
const shortId = ({ id }: { id: string }): string => Buffer.from(id, 'base64url').toString('hex', 0, 5)
const idColumn: Column<{ id: string }> = { title: 'id', value: shortId }
const textColumn: Column<{ text: string }> = {
  title: 'text',
  value: ({ text }) => excerpt(text, excerptLength),
}

export const wordingCommand = (): Command =>
  new Command('wording')
    .description('Review and confirm the texts that a rule may clear, only post or ignore.')
    .addCommand(
      remoteCommand('review')
        .description(
          `List the wordings of the last ${sourceRuleLimits.reviewDays} days that ring until they are confirmed.`,
        )
        .argument('[name]', `${sourceArgumentHelp}; default: all sources`)
        .action(review),
    )
    .addCommand(
      sourceCommand('confirm', 'Confirm wordings, so that their rule quiets them with any numbers.')
        .argument('<ids...>', "as in 'holdfast equipment wording review'")
        .action(confirm),
    )
    .addCommand(sourceCommand('list', "List a source's confirmed wordings.").action(list))
    .addCommand(
      sourceCommand('withdraw', 'Withdraw confirmed wordings, so that they ring again.')
        .argument('<ids...>', "as in 'holdfast equipment wording list'")
        .action(withdraw),
    )

async function readReview(api: Api, source: string | undefined): Promise<Reviewed[]> {
  const { sources, withheld } = await api.equipment.review.query({ source })
  if (withheld.length > 0)
    note(
      `holdfast: To review these sources, you must be a member of their channels: ${withheld.map(({ name }) => name).join(', ')}.`,
    )
  return sources.flatMap(({ source, wordings }) => wordings.map((each) => ({ ...each, source: source.name })))
}

async function review(name: string | undefined, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const rows = await readReview(remote.api, name)
  printRows<Reviewed>(rows, {
    json: flags.json,
    empty: 'No wording waits for a review.',
    columns: [
      { title: 'source', value: ({ source }) => source },
      idColumn,
      { title: 'would', value: ({ action, position }) => `${action} (rule ${position})` },
      { title: 'count', value: ({ count }) => count, right: true },
      { title: 'last', value: ({ lastAt }) => dateTime(lastAt) },
      // An excerpt could hide the words that report a fault.
      { title: 'text', value: ({ text }) => text.replaceAll(/\s+/g, ' ') },
    ],
  })
  if (!flags.json && rows.length > 0)
    print(
      "\nConfirm the harmless ones with 'holdfast equipment wording confirm SOURCE ID…'. Leave any that reports a fault.",
    )
}

async function confirm(name: string, ids: string[], flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const waiting = await readReview(remote.api, name)
  const chosen = selected(waiting, ids, 'review')
  const wordings = chosen.map(storedWording)
  const result = await remote.api.equipment.setWordings.mutate({ source: name, confirm: wordings })
  if (flags.json) printJson(result)
  else print(`Confirmed ${count(result.confirmed, 'wording')} of ${name}.`)
}

async function list(name: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { wordings } = await remote.api.equipment.wordings.query({ source: name })
  printRows<WordingView>(wordings, {
    json: flags.json,
    empty: `${name} has no confirmed wordings.`,
    columns: [idColumn, { title: 'rule', value: ({ position }) => position ?? 'removed' }, textColumn],
  })
}

async function withdraw(name: string, ids: string[], flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { wordings } = await remote.api.equipment.wordings.query({ source: name })
  const chosen = selected(wordings, ids, 'list').map(({ id }) => id)
  const result = await remote.api.equipment.setWordings.mutate({ source: name, withdraw: chosen })
  if (flags.json) printJson(result)
  else print(`Withdrew ${count(result.withdrawn, 'wording')} of ${name}.`)
}

/** @param ids short ones, or whole ones from `--json` @throws CommandError */
const selected = <T extends { id: string }>(
  wordings: readonly T[],
  ids: readonly string[],
  command: string,
): T[] =>
  ids.map((id) => {
    const found = wordings.find((each) => each.id === id || shortId(each) === id)
    if (found === undefined)
      throw new CommandError(`'holdfast equipment wording ${command}' shows no wording ${id}.`)
    return found
  })
