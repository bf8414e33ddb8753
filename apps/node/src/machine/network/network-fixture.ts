/** An appliance with network cards in a folder. Programs are recorded instead of run. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { CardSettings } from '@holdfast/api/contract/machine'
import { type AppliancePaths, appliancePaths } from '../paths.ts'
import type { RunTool } from '../tools.ts'
import { dhcpSettings } from './check.ts'

/** eno1 and eno2 have a link; eno3 has none. */
export const macs = {
  eno1: '52:54:00:00:00:01',
  eno2: '52:54:00:00:00:02',
  eno3: '52:54:00:00:00:03',
} as const

export function staticCard(
  name: keyof typeof macs,
  address: string,
  more: Partial<CardSettings> = {},
): CardSettings {
  return { ...dhcpSettings(macs[name]), mode: 'static', addresses: [address], ...more }
}

export class NetworkMachine implements Disposable {
  readonly root = mkdtempSync(join(tmpdir(), 'holdfast-network-'))
  readonly paths: AppliancePaths = appliancePaths(this.root)
  readonly ran: string[] = []
  readonly say = (): void => {}

  constructor() {
    const { paths } = this
    for (const folder of [paths.node, paths.network, paths.networkd, dirname(paths.commandLine)])
      mkdirSync(folder, { recursive: true })
    writeFileSync(paths.commandLine, 'ro rauc.slot=A\n')
    for (const [name, address] of Object.entries(macs)) {
      mkdirSync(join(paths.cards, name, 'device'), { recursive: true })
      const attributes = {
        address,
        type: 1,
        carrier: name === 'eno3' ? 0 : 1,
        speed: name === 'eno3' ? -1 : 1000,
      }
      this.setAttributes(name, attributes)
    }
  }

  readonly run: RunTool = async (program, args) => {
    this.ran.push([program, ...args].join(' '))
    return ''
  }

  /** Shows the cards in sysfs as the kernel shows the members of bond0. */
  joinBond(members: readonly (keyof typeof macs)[], active: keyof typeof macs): void {
    const address = macs[members[0]!]
    this.setAttributes('bond0', { address, type: 1, 'bonding/mode': 'active-backup 1' })
    for (const name of members)
      this.setAttributes(name, {
        address,
        upper_bond0: '',
        'bonding_slave/perm_hwaddr': macs[name],
        'bonding_slave/state': name === active ? 'active' : 'backup',
      })
  }

  setAttributes(name: string, attributes: Record<string, string | number>): void {
    for (const [key, value] of Object.entries(attributes)) {
      const file = join(this.paths.cards, name, key)
      mkdirSync(dirname(file), { recursive: true })
      writeFileSync(file, `${value}\n`)
    }
  }

  /** The text of all generated networkd files. */
  get applied(): string {
    const { networkd } = this.paths
    const names = existsSync(networkd) ? readdirSync(networkd).filter((name) => !name.startsWith('.')) : []
    return names.map((name) => readFileSync(join(networkd, name), 'utf8')).join('')
  }

  [Symbol.dispose](): void {
    rmSync(this.root, { recursive: true, force: true })
  }
}
