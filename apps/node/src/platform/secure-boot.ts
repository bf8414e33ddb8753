import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { NodeSecurity } from '@holdfast/api/contract/security'

/** The suffix is the GUID of UEFI's global variables. */
const variable = 'efi/efivars/SecureBoot-8be4df61-93ca-11d2-aa0d-00e098032b8c'
/** efivarfs puts the variable's attributes before its value. */
const attributeBytes = 4

/** The firmware's Secure Boot state, through sysfs. */
export async function secureBoot(sysfs: string): Promise<NodeSecurity['secureBoot']> {
  const firmware = join(sysfs, 'firmware')
  try {
    const entries = await readdir(firmware)
    // Container runtimes hide the folder's contents, and boards with a device tree have no BIOS.
    if (!entries.includes('efi')) return entries.includes('acpi') ? 'bios' : 'unknown'
    const value = (await readFile(join(firmware, variable)))[attributeBytes]
    return value === 1 ? 'on' : value === 0 ? 'off' : 'unknown'
  } catch {
    return 'unknown'
  }
}
