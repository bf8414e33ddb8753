import { networkInterfaces } from 'node:os'
import { Command } from 'commander'
import { type ConfigInput, type ConfigKey, configKeys, configSchema, flagName } from '../../config/config.ts'
import { fromText } from '../../config/load-config.ts'
import { listensOn } from '../../platform/addresses.ts'
import { type EndingSignal, exitCodes, signalCodes } from '../errors.ts'
import { note, print } from '../output.ts'

export function serveCommand(): Command {
  const command = new Command('serve').addHelpText(
    'after',
    '\nSettings can also come from holdfast.json in the data folder and from environment variables: see docs/reference/settings.md.\nSIGTERM or SIGINT shuts the node down cleanly; a second signal stops it immediately.',
  )
  for (const key of configKeys) {
    const text = configSchema.shape[key].description ?? ''
    command.option(`${flagName(key)} <${valueName(key)}>`, text.replaceAll('`', ''))
  }
  return command
    .option('--check', 'check the settings and the files that they name, then exit without starting the node')
    .action((flags: Record<string, string | undefined>) => (flags.check ? check(flags) : serve(flags)))
}

async function check(flags: Record<string, string | undefined>): Promise<void> {
  const { checkSettings } = await import('../../roles/check-settings.ts')
  await checkSettings(settingsOf(flags))
  print('The settings are valid.')
}

function valueName(key: ConfigKey): string {
  if (/(Dir|File)$/.test(key)) return key.endsWith('Dir') ? 'dir' : 'file'
  return key.endsWith('Ms') ? 'ms' : 'value'
}

/** Flags as commander names them, back to settings: `data` is `dataDir`. */
function settingsOf(flags: Record<string, string | undefined>): ConfigInput {
  const input: Record<string, unknown> = {}
  for (const key of configKeys) {
    const name = flagName(key)
      .slice(2)
      .replaceAll(/-([a-z])/g, (_, letter: string) => letter.toUpperCase())
    const text = flags[name]
    if (text !== undefined) input[key] = fromText(key, text)
  }
  return input as ConfigInput
}

async function serve(flags: Record<string, string | undefined>): Promise<void> {
  // A start may wait for other processes without end, and the first process of a container gets only signals that it listens to.
  const signals = process.pid === 1 ? Object.keys(signalCodes) : []
  const end = (signal: EndingSignal) => process.exit(signalCodes[signal])
  for (const signal of signals) process.on(signal, end)
  const { serveNode } = await import('../../roles/serve-node.ts')
  const node = await serveNode(settingsOf(flags))
  const lines = [`Holdfast serves ${node.url}`]
  const others = otherAddresses(node.host)
    .map((host) => `https://${host}:${node.port}`)
    .filter((url) => url !== node.url)
  if (others.length > 0) lines.push(`  Also at         ${others.join(' ')}`)
  lines.push(`  CA fingerprint  ${node.caFingerprint}`)
  if (node.setupCode !== null)
    lines.push(
      `  Set-up code     ${node.setupCode}`,
      node.findsFacility
        ? '  The node is empty and looks for its facility. The code is needed only to set it up or add it by hand.'
        : '  Open the address in a browser and enter the code to set up the node.',
    )
  // Standard output is for the log, so these lines for people go to standard error.
  // The listener is in place before the node says that it serves: it may be stopped at once.
  const ended = stopped(node.stop)
  for (const signal of signals) process.off(signal, end)
  note(lines.join('\n'))
  await ended
}

/** Addresses of this machine by which others reach a node that listens on `host`, for URLs. */
function otherAddresses(host: string): string[] {
  const addresses = Object.values(networkInterfaces())
    .flatMap((list) => list ?? [])
    // A link-local address needs the name of the interface behind it, which no browser takes.
    .filter(({ internal, address }) => !internal && !/^fe[89ab]/i.test(address))
    .filter(({ address }) => listensOn(host, address))
  return addresses.map(({ address, family }) => (family === 'IPv6' ? `[${address}]` : address))
}

/** Under npm one Ctrl-C arrives twice: from the terminal, and forwarded by npm. */
const echoMs = 1000

/** Resolves when a signal has come and the node has stopped. */
export function stopped(stop: (reason: string) => Promise<void>): Promise<void> {
  return new Promise((resolve, reject) => {
    let stoppingSince: number | null = null
    const onSignal = (signal: EndingSignal): void => {
      if (stoppingSince !== null) {
        if (performance.now() - stoppingSince < echoMs) return
        process.exit(signalCodes[signal])
      }
      stoppingSince = performance.now()
      stop(signal).then(() => {
        process.exitCode = exitCodes.done
        resolve()
      }, reject)
    }
    process.on('SIGINT', onSignal)
    process.on('SIGTERM', onSignal)
  })
}
