/** Opens the appliance's firewall for exactly the inputs that the node's settings file enables. Runs as root. */
import { join } from 'node:path'
import * as z from 'zod'
import { settingsFileName } from '../config/config.ts'
import { readSmallFile } from '../platform/daemons-folder.ts'
import type { AppliancePaths } from './paths.ts'
import type { RunTool } from './tools.ts'

const maxSettingsBytes = 1024 * 1024

const port = z.int().min(0).max(65_535).catch(0)
const portsSchema = z.object({ syslogPort: port, snmpPort: port, smtpPort: port, mqttPort: port })

/** Elements of the set `input_ports` in nftables.conf. A missing or invalid file opens nothing. */
async function wantedPorts(paths: AppliancePaths): Promise<string> {
  try {
    const text = await readSmallFile(join(paths.node, settingsFileName), maxSettingsBytes)
    const { syslogPort, snmpPort, smtpPort, mqttPort } = portsSchema.parse(JSON.parse(text))
    const elements = (protocol: string, ports: number[]) =>
      [...new Set(ports)].filter((each) => each > 0).map((each) => `${protocol} . ${each}`)
    return [
      ...elements('tcp', [syslogPort, smtpPort, mqttPort]),
      ...elements('udp', [syslogPort, snmpPort]),
    ].join(', ')
  } catch {
    return ''
  }
}

export async function openInputPorts(paths: AppliancePaths, run: RunTool): Promise<void> {
  // During an update trial the HTTPS port is closed, and the inputs stay closed with it. The health check opens both.
  if (!(await run('nft', ['list', 'set', 'inet', 'filter', 'open_ports'])).includes('elements')) return
  // The path unit does not report a change that happens while this program runs, so the file is read again.
  for (let applied: string | null = null, wanted = await wantedPorts(paths); wanted !== applied;) {
    const add = wanted === '' ? '' : `; add element inet filter input_ports { ${wanted} }`
    // One transaction, so a port that stays open is never closed in between.
    await run('nft', [`flush set inet filter input_ports${add}`])
    applied = wanted
    wanted = await wantedPorts(paths)
  }
}
