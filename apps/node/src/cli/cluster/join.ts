import { joinCodeCharacters, joinCodeSchema } from '@holdfast/api/contract/cluster'
import { Command } from 'commander'
import { integer } from '../arguments.ts'
import { UsageError } from '../errors.ts'
import { printStartCommand } from '../node/start-command.ts'
import { note, print, printJson } from '../output.ts'
import { readPassword, readStdin } from '../secrets.ts'

interface JoinFlags {
  codeFile?: string
  data: string
  node: string
  address?: string
  port?: number
  peerPort?: number
  raftPort?: number
  json?: boolean
}

const port = integer(1, 65_535)

export function joinCommand(): Command {
  return new Command('join')
    .description('Join this machine to a cluster, using the code from an invitation.')
    .argument('[code]', 'join code; - reads standard input; prompts if omitted')
    .requiredOption('--data <dir>', 'data folder of the node; created if missing')
    .requiredOption('--node <name>', 'name of this node')
    .option('--code-file <file>', 'file with the code; - reads standard input')
    .option(
      '--address <address>',
      'address at which other nodes reach this node; default: detected automatically',
    )
    .option('--port <n>', 'HTTPS port that serve will use, if different from the settings', port)
    .option('--peer-port <n>', 'peer link port that serve will use, if different from the settings', port)
    .option('--raft-port <n>', 'Raft port that serve will use, if different from the settings', port)
    .option('--json', 'print one JSON value')
    .addHelpText(
      'after',
      '\nThe folder must not contain a facility or be in use by a running node. Next step: holdfast serve --data DIR\nPrefer - or --code-file: other users of this machine can read command-line arguments.',
    )
    .action(join)
}

async function join(argument: string | undefined, flags: JoinFlags): Promise<void> {
  const code = joinCodeSchema.safeParse(await readJoinCode(argument, flags.codeFile))
  if (!code.success)
    throw new UsageError(
      `The join code is invalid: it must have 20 to ${joinCodeCharacters} characters. Create one on a cluster member: holdfast cluster invite`,
    )
  const { joinCluster } = await import('../../cluster/join/join.ts')
  const joined = await joinCluster({
    dataDir: flags.data,
    code: code.data,
    nodeName: flags.node,
    onWait: (reason) => note(`Waiting: ${reason}`),
    ...(flags.address === undefined ? {} : { address: flags.address }),
    ports: {
      ...(flags.port === undefined ? {} : { httpsPort: flags.port }),
      ...(flags.peerPort === undefined ? {} : { peerPort: flags.peerPort }),
      ...(flags.raftPort === undefined ? {} : { raftPort: flags.raftPort }),
    },
  })
  if (flags.json) return printJson(joined)
  print(`${flags.node} (${joined.nodeId}) has joined the cluster of ${joined.facility}.`)
  printStartCommand("Start the node to replicate the facility's data", flags.data)
}

/** The code of an invitation, from wherever the command line says. */
export async function readJoinCode(argument: string | undefined, file: string | undefined): Promise<string> {
  if (argument !== undefined && file !== undefined)
    throw new UsageError('Specify the code or --code-file, not both.')
  if (argument === '-') return (await readStdin()).trim()
  if (argument !== undefined) return argument
  return (await readPassword({ file, flag: '--code-file', prompt: 'Join code: ', what: 'code' })).trim()
}
