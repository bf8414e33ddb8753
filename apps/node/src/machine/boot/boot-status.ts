/** How the appliance booted. Root writes these files, because the daemon's sandbox hides devices and the EFI partition. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import * as z from 'zod'
import type { AppliancePaths } from '../paths.ts'

/** Written by the initramfs. */
const bootStatusSchema = z.object({
  /** What unlocks the data partition at the next boot. `recovery-key`: the TPM is missing or faulty, so a person must type the key. */
  encryption: z.enum(['none', 'stick', 'tpm', 'recovery-key']),
  hasTpm: z.boolean(),
  secureBoot: z.enum(['on', 'off', 'bios']),
})
export type BootStatus = z.infer<typeof bootStatusSchema>

/** `pending`: the next boot tries the new loader. `failed`: that boot fell back to the installed one. */
const bootLoaderSchema = z.enum(['current', 'outdated', 'pending', 'failed'])
export type BootLoaderState = z.infer<typeof bootLoaderSchema>

/** @returns null on other platforms */
export function bootStatus(paths: AppliancePaths): BootStatus | null {
  const text = textOf(paths.bootStatus)
  return text === null ? null : bootStatusSchema.parse(JSON.parse(text))
}

/** @returns null on other platforms, and until the health check has passed */
export function bootLoaderState(paths: AppliancePaths): BootLoaderState | null {
  return bootLoaderSchema.safeParse(textOf(paths.bootLoaderState)).data ?? null
}

/** @returns 8 groups of 6 digits, joined by hyphens; null unless the disk was encrypted with a TPM */
export function diskRecoveryKey(paths: AppliancePaths): string | null {
  return textOf(join(paths.disk, 'recovery-key'))
}

function textOf(file: string): string | null {
  try {
    return readFileSync(file, 'utf8').trim()
  } catch {
    return null
  }
}
