/**
 * Uses of the disk recovery key that the daemon has yet to report. The initramfs and the console record each as an empty folder,
 * because mkdir follows no link that the daemon could have left for root.
 */
import { existsSync, mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { AppliancePaths } from '../paths.ts'

export interface KeyUse {
  place: 'boot' | 'console'
  /** By the machine's clock. */
  at: number
  /** Remove it once the use is reported. */
  folder: string
}

export function recordKeyUse(paths: AppliancePaths, place: KeyUse['place'], at: number): void {
  try {
    mkdirSync(join(paths.disk, `key-used-${Math.floor(at / 1000)}-${place}`))
  } catch {
    // A full disk must not block the recovery functions.
  }
}

/** Oldest first. */
export function keyUses({ disk }: AppliancePaths): KeyUse[] {
  return (existsSync(disk) ? readdirSync(disk).sort() : []).flatMap((name): KeyUse[] => {
    const [, seconds, place] = /^key-used-(\d{1,11})-(\w+)$/.exec(name) ?? []
    if (place !== 'boot' && place !== 'console') return []
    return [{ place, at: Number(seconds) * 1000, folder: join(disk, name) }]
  })
}
