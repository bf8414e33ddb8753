import { type InvitationView, invitationMinutes } from '@holdfast/api/contract/cluster'
import { inEnglish } from '@holdfast/api/contract/node-text'
import { joinBlockedText, unavailableVoters } from '@holdfast/api/contract/replace-node'
import type { Command } from 'commander'
import { age, dateTime, print, printJson, printRows, printSecret } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import { durationIn } from '../time-arguments.ts'
import { carriedOut } from './common.ts'

export function inviteCommand(): Command {
  return provenCommand(remoteCommand('invite'))
    .description('Create a single-use join code for a new node.')
    .option(
      '--minutes <n>',
      'validity of the code in minutes',
      durationIn('m', invitationMinutes.least, invitationMinutes.most),
      invitationMinutes.usual,
    )
    .addHelpText(
      'after',
      '\nThe code admits a node to the cluster, so treat it like a password. It is shown only once.',
    )
    .action(invite)
}

export function invitationsCommand(): Command {
  return remoteCommand('invitations').description('List invitations.').action(list)
}

export function revokeInvitationCommand(): Command {
  return remoteCommand('revoke-invitation')
    .description('Revoke an unused invitation.')
    .argument('<id>', 'invitation id, as shown by holdfast cluster invitations')
    .action(revoke)
}

async function invite(flags: RemoteFlags & { minutes: number }): Promise<void> {
  await using remote = await openRemote(flags)
  const view = await remote.api.cluster.status.query()
  const made = await remote.api.cluster.invite.mutate({ minutes: flags.minutes })
  if (flags.json) return printJson(made)
  printSecret(made.code, {
    before: `One node can join with this code until ${dateTime(made.expiresAt)} (${carriedOut(made.by, view)}):`,
    after: [
      'Run this on the new node, while its service is stopped:',
      '  holdfast cluster join --data DIR --node NAME     (prompts for the code)',
      'or open the new node in a browser, choose “Join a facility”, and paste the code there.',
      `To revoke it: holdfast cluster revoke-invitation ${made.id}`,
      ...unavailableVoters(view).map(({ name }) => inEnglish(joinBlockedText(name))),
    ],
  })
}

async function list(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { invitations } = await remote.api.cluster.status.query()
  printRows<InvitationView>(invitations, {
    json: flags.json,
    empty: 'There are no invitations. Create one: holdfast cluster invite',
    columns: [
      { title: 'id', value: (row) => row.id },
      { title: 'state', value: state },
      { title: 'created by', value: (row) => row.createdBy },
      { title: 'created', value: (row) => `${age(row.createdAt)} ago`, right: true },
      { title: 'expires', value: (row) => dateTime(row.expiresAt) },
    ],
  })
}

function state(row: InvitationView): string {
  if (row.usedAt !== null) return `used by ${row.usedBy ?? 'a node'} at ${dateTime(row.usedAt)}`
  return row.expiresAt > Date.now() ? 'open' : 'expired'
}

async function revoke(id: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  await remote.api.cluster.revokeInvitation.mutate({ id })
  if (flags.json) printJson({ id, revoked: true })
  else print(`Revoked invitation ${id}.`)
}
