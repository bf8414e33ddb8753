import { codeAppUri, newCodeSecret } from '@holdfast/api/contract/factors'
import { Command } from 'commander'
import { CommandError, UsageError } from '../errors.ts'
import { dateTime, note, print, printJson, printRows } from '../output.ts'
import { openRemote, provenCommand, type RemoteFlags, remoteCommand } from '../remote.ts'
import { ask } from '../secrets.ts'

export function factorCommand(): Command {
  return new Command('factor')
    .addCommand(remoteCommand('list').description('List your second factors.').action(list))
    .addCommand(
      provenCommand(remoteCommand('add'))
        .description('Add an authenticator app, whose codes you then enter when you sign in.')
        .argument('[name]', 'name for the phone or app', 'Phone')
        .addHelpText(
          'after',
          '\nShows a QR code for an authenticator app and prompts for the first code. Your other sessions are signed out.',
        )
        .action(add),
    )
    .addCommand(
      provenCommand(remoteCommand('remove'))
        .description('Remove a second factor.')
        .argument('<name>', 'name or id of the second factor')
        .action(remove),
    )
}

async function list(flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { factors } = await remote.api.factors.mine.query()
  printRows(factors, {
    json: flags.json,
    empty: 'You have no second factor. Anyone with your password can sign in as you.',
    columns: [
      { title: 'name', value: ({ name }) => name },
      { title: 'kind', value: ({ kind, site }) => (site === null ? kind : `${kind} for ${site}`) },
      { title: 'added', value: ({ createdAt }) => dateTime(createdAt) },
      { title: 'last used', value: ({ usedAt }) => (usedAt === null ? 'never' : dateTime(usedAt)) },
      { title: 'id', value: ({ id }) => id },
    ],
  })
}

async function add(name: string, flags: RemoteFlags): Promise<void> {
  if (!process.stdin.isTTY)
    throw new UsageError('Adding an authenticator app requires a terminal to show the QR code.')
  await using remote = await openRemote(flags)
  const [{ facility }, { default: encodeQR }] = await Promise.all([
    remote.api.setup.state.query(),
    import('qr'),
  ])
  const secret = newCodeSecret()
  const uri = codeAppUri({ facility: facility ?? '', person: remote.profile.user, secret })
  for (const line of encodeQR(uri, 'ascii').split('\n')) note(line)
  note(`Scan this with an authenticator app, or enter this secret manually:\n  ${secret}`)
  const code = await ask('Code from the app: ')
  const added = await remote.api.factors.addCode.mutate({ name, secret, code })
  if (flags.json) printJson(added)
  else print(`Added ${added.name}. You now need a code from it to sign in.`)
}

async function remove(wanted: string, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { factors } = await remote.api.factors.mine.query()
  const found = factors.filter(({ id, name }) => id === wanted || name === wanted)
  const [factor] = found
  if (factor === undefined || found.length > 1)
    throw new CommandError(
      factor === undefined
        ? `You have no second factor called ${wanted}.`
        : `Several second factors are called ${wanted}. Specify one by id: ${found.map(({ id }) => id).join(', ')}.`,
    )
  await remote.api.factors.remove.mutate({ id: factor.id })
  if (flags.json) printJson({ id: factor.id })
  else print(`Removed ${factor.name}.`)
}
