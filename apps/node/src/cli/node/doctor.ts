import { Command } from 'commander'
import { exitCodes } from '../errors.ts'
import { green, print, printJson, red } from '../output.ts'
import type { Finding } from './doctor-finding.ts'

interface DoctorFlags {
  data?: string
  port?: string
  json?: boolean
}

export function doctorCommand(): Command {
  return new Command('doctor')
    .option('--data <dir>', "the node's data folder; its disk, keys, lock and databases are checked too")
    .option('--port <port>', 'HTTPS port of the node; default: the port in its settings')
    .option('--json', 'print JSON, one value per check')
    .addHelpText('after', '\nMakes no changes. Exits with 1 if a check fails.')
    .action(doctor)
}

const words = { ok: green('ok   '), warning: 'warn ', wrong: red('FAIL ') } as const

async function doctor(flags: DoctorFlags): Promise<void> {
  const { diagnose } = await import('./doctor-checks.ts')
  let wrong = 0
  for await (const finding of diagnose(flags)) {
    if (finding.level === 'wrong') wrong += 1
    if (flags.json) printJson(finding)
    else show(finding)
  }
  if (wrong > 0) process.exitCode = exitCodes.refused
  if (!flags.json)
    print(wrong === 0 ? '\nNo checks failed.' : `\n${wrong} ${wrong === 1 ? 'check' : 'checks'} failed.`)
}

function show(finding: Finding): void {
  print(`${words[finding.level]}  ${finding.check}: ${finding.found}`)
  if (finding.mend !== null) print(`         ${finding.mend}`)
}
