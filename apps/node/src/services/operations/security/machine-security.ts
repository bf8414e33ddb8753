/** The encryption and boot state of this machine, and the marker of its saved recovery key. */
import { hash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { NodeSecurity } from '@holdfast/api/contract/security'
import {
  type BootStatus,
  bootLoaderState,
  bootStatus,
  diskRecoveryKey,
} from '../../../machine/boot/boot-status.ts'
import { type AppliancePaths, appliancePaths } from '../../../machine/paths.ts'
import { runningSlot } from '../../../machine/release.ts'
import { diskEncryption } from '../../../platform/disk-encryption.ts'
import { atomicWriteFile } from '../../../platform/files.ts'
import { secureBoot } from '../../../platform/secure-boot.ts'

export type MachineSecurity = Pick<
  NodeSecurity,
  'isAppliance' | 'encryption' | 'hasTpm' | 'diskKey' | 'secureBoot' | 'bootLoader'
>

const hostEncryption = { on: 'dm-crypt', off: 'none', unknown: 'unknown' } as const
const markerFile = (paths: AppliancePaths) => join(paths.disk, 'recovery-key-saved')

export const keyIdOf = (recoveryKey: string): string => hash('sha256', recoveryKey)

export async function machineSecurity(machineRoot: string, dataDir: string): Promise<MachineSecurity> {
  const paths = appliancePaths(machineRoot)
  const sysfs = join(machineRoot, 'sys')
  const boot = validBootStatus(paths)
  return {
    isAppliance: runningSlot(paths) !== null,
    encryption: boot?.encryption ?? hostEncryption[await diskEncryption(dataDir, sysfs)],
    hasTpm: boot?.hasTpm ?? null,
    diskKey: await diskKeyState(paths),
    secureBoot: boot?.secureBoot ?? (await secureBoot(sysfs)),
    bootLoader: bootLoaderState(paths),
  }
}

/** A damaged file counts as a missing one, so that it cannot hide the other facts. */
export function validBootStatus(paths: AppliancePaths): BootStatus | null {
  try {
    return bootStatus(paths)
  } catch {
    return null
  }
}

export async function diskKeyState(paths: AppliancePaths): Promise<NodeSecurity['diskKey']> {
  const key = diskRecoveryKey(paths)
  if (key === null) return null
  const savedId = await readFile(markerFile(paths), 'utf8').catch(() => '')
  return savedId === keyIdOf(key) ? 'saved' : 'unsaved'
}

/** @throws HoldfastError `conflict` unless `keyId` identifies this key */
export function demandKey(recoveryKey: string | null, keyId: string): void {
  if (recoveryKey === null || keyIdOf(recoveryKey) !== keyId)
    throw new HoldfastError('conflict', 'The disk recovery key has changed. Show it again and save it.')
}

export async function markDiskKeySaved(paths: AppliancePaths, keyId: string): Promise<void> {
  demandKey(diskRecoveryKey(paths), keyId)
  await atomicWriteFile(markerFile(paths), keyId)
}
