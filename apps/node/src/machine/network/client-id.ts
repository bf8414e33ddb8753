/** The DHCP client identifier, which must stay the same for a machine to keep its address. */
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { ClientId } from '@holdfast/api/contract/machine'
import { atomicWriteFile, ensureDir } from '../../platform/files.ts'
import type { AppliancePaths } from '../paths.ts'
import { hasEntry, interfaceNames, readAttribute } from './sysfs.ts'

const textOf = (file: string) => readFile(file, 'utf8').catch(() => '')

/** The initramfs creates the marker together with the machine ID, so an updated machine lacks it. */
export const defaultClientId = (paths: AppliancePaths): ClientId =>
  existsSync(join(paths.network, 'dhcp-by-mac')) ? 'mac' : 'duid'

/**
 * A DUID client identifier includes an IAID (RFC 4361, section 6.1), which networkd derives from the card's slot. A bond has no
 * slot, so it needs its primary card's IAID. This saves it from the card's lease, which ends when the card joins the bond.
 * @returns null if the card had no such lease
 */
export async function retainIaid(paths: AppliancePaths, mac: string): Promise<number | null> {
  const file = join(paths.network, `iaid-${mac.replaceAll(':', '')}`)
  const card = interfaceNames(paths).find(
    (name) => hasEntry(paths, name, 'device') && readAttribute(paths, name, 'address') === mac,
  )
  const lease =
    card === undefined ? '' : await textOf(join(paths.leases, readAttribute(paths, card, 'ifindex')))
  const leased = /^CLIENTID=ff([\da-f]{8})/m.exec(lease)?.[1]
  if (leased !== undefined) {
    await ensureDir(paths.network, 0o755)
    await atomicWriteFile(file, leased, 0o644)
  }
  const saved = await textOf(file)
  return /^[\da-f]{8}$/.test(saved) ? Number.parseInt(saved, 16) : null
}
