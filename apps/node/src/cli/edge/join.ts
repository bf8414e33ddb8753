import { joinCodeSchema } from '@holdfast/api/contract/cluster'
import { Command, Option } from 'commander'
import { integer } from '../arguments.ts'
import { readJoinCode } from '../cluster/join.ts'
import { UsageError } from '../errors.ts'
import { printStartCommand } from '../node/start-command.ts'
import { print, printJson } from '../output.ts'

interface JoinFlags {
  codeFile?: string
  data: string
  node: string
  address?: string
  json?: boolean
}

/** Accepted so that a script can pass the flags of `cluster join`. No other node needs the ports of an edge node. */
const unusedPort = (flags: string) =>
  new Option(flags, 'ignored; accepted for compatibility with cluster join')
    .argParser(integer(1, 65_535))
    .hideHelp()

export function joinEdgeCommand(): Command {
  return new Command('join')
    .description('Join this machine as an edge node, using the code from an invitation.')
    .argument('[code]', 'join code; - reads standard input; prompts if omitted')
    .requiredOption('--data <dir>', 'data folder of the node; created if missing')
    .requiredOption('--node <name>', 'name of this node')
    .option('--code-file <file>', 'file with the code; - reads standard input')
    .option(
      '--address <address>',
      "address at which clients reach this node, if it is not one of the machine's own",
    )
    .addOption(unusedPort('--port <n>'))
    .addOption(unusedPort('--peer-port <n>'))
    .addOption(unusedPort('--raft-port <n>'))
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
    throw new UsageError('The join code is invalid. Create one on the core: holdfast edge invite NAME')
  const { joinEdge } = await import('../../services/network/enrolment/join-edge.ts')
  const joined = await joinEdge({
    dataDir: flags.data,
    code: code.data,
    nodeName: flags.node,
    ...(flags.address !== undefined && { address: flags.address }),
  })
  if (flags.json) return printJson(joined)
  print(`${flags.node} is now ${joined.isRelay ? 'a relay' : 'an edge node'} of ${joined.facility}.`)
  const does = joined.isRelay ? 'forward connections to the core' : 'replicate its channels from the core'
  printStartCommand(`Start the node to ${does}`, flags.data)
}
