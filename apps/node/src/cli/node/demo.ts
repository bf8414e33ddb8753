import { Command } from 'commander'
import { configSchema } from '../../config/config.ts'
import { integer } from '../arguments.ts'
import { note, print, printJson } from '../output.ts'
import { stopped } from './serve.ts'

interface DemoFlags {
  data: string
  port: number
  keep?: boolean
  json?: boolean
}

export function demoCommand(): Command {
  return new Command('demo')
    .option('--data <dir>', 'data folder of the demo; emptied at each start', '.holdfast-demo')
    .option(
      '--port <port>',
      'HTTPS port, on 127.0.0.1 only; 0 picks a free port',
      integer(0, 65_535),
      configSchema.shape.port.parse(undefined),
    )
    .option('--keep', 'keep the existing data in the folder')
    .option('--json', 'print one JSON value with the address and credentials')
    .addHelpText(
      'after',
      '\nThe harbour, its people and their messages are fictional. All users have the same password, so the demo listens on\nthis machine only and is not announced on the network. SIGINT or SIGTERM stops it.\n\nAt each start, the demo creates a backup, tests it, and downloads it to safe/ in its data folder, beside the backup\nkey. The node counts that download as a copy off the machine, but it stays on this computer and protects nothing.',
    )
    .action(demo)
}

async function demo(flags: DemoFlags): Promise<void> {
  const { runDemo } = await import('../../demo/demo.ts')
  const { demoPassword, facilityName, guide, ownerName, triggerEmoji } = await import(
    '../../demo/facility.ts'
  )
  const running = await runDemo({
    dataDir: flags.data,
    port: flags.port,
    keep: flags.keep === true,
    onTrouble: (error) => note(`demo: ${error.message}`),
  })
  const { url, trialUrl, caFingerprint, backupKey } = running
  if (flags.json)
    printJson({
      url,
      caFingerprint,
      facility: facilityName,
      name: ownerName,
      password: demoPassword,
      backupKey,
    })
  else
    print(
      [
        `DEMO: ${facilityName} (fictional) at ${url}`,
        `  Sign in as      ${ownerName} (owner)`,
        `  Password        ${demoPassword}   (the same for all users)`,
        `  CA fingerprint  ${caFingerprint}`,
        `  Data folder     ${flags.data}, emptied at each start without --keep`,
        '  The browser warns about the certificate, because the demo has its own CA. Continue to the site.',
        '',
        'Try an alarm:',
        `  1. Open Messages > ${guide.channel} (${trialUrl}).`,
        `  2. Select ${triggerEmoji} below the welcome message, or write "alarm".`,
        '  3. Select Acknowledge when it rings.',
        '  4. Select Timeline on the alarm to see its rule and who was rung.',
        '',
        ...(backupKey === null
          ? []
          : ['Test a backup: open Backups, select Test, and paste this backup key:', `  ${backupKey}`, '']),
        'Press Ctrl-C to stop. All data is fictional; do not enter real data.',
      ].join('\n'),
    )
  await stopped(running.stop)
}
