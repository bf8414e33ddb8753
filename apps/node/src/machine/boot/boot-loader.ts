/**
 * Replaces the UEFI boot loader by the one in the running slot. Both slots depend on it, so it has its own trial:
 *
 * 1. Copy it to a second folder of the ESP, and select that for 1 boot (BootNext; UEFI 2.10, 3.1.2).
 * 2. Once that boot is healthy, put the trial entry first in the boot order, because FAT has no atomic rename.
 * 3. Replace the default loader, GRUB before shim: a new shim may revoke the old GRUB.
 * 4. Delete the trial entry and its folder.
 */
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { atomicWriteFile } from '../../platform/files.ts'
import type { AppliancePaths } from '../paths.ts'
import type { RunTool } from '../tools.ts'
import { type BootLoaderState, bootLoaderState, bootStatus } from './boot-status.ts'

/** In the order of step 3. */
const loaderFiles = ['mmx64.efi', 'grubx64.efi', 'BOOTX64.EFI']
/** Names the folder and the firmware's boot entry. */
const trialName = 'holdfast-trial'

export class BootLoader {
  readonly #paths: AppliancePaths
  readonly #run: RunTool
  readonly #shipped: string
  readonly #installed: string
  readonly #trial: string

  constructor(paths: AppliancePaths, run: RunTool) {
    this.#paths = paths
    this.#run = run
    this.#shipped = join(paths.product, 'efi/BOOT')
    this.#installed = join(paths.esp, 'EFI/BOOT')
    this.#trial = join(paths.esp, 'EFI', trialName)
  }

  /** Step 1. */
  async update(): Promise<void> {
    const state = bootLoaderState(this.#paths)
    if (state === null)
      throw new Error('The node has not passed its health check yet. Try again in a minute.')
    if (state === 'current' || state === 'pending') return
    await this.#copy(join(this.#paths.product, 'efi/debian'), join(this.#paths.esp, 'EFI/debian'), [
      'grub.cfg',
    ])
    if (this.#isBios) {
      await this.#copy(this.#shipped, this.#installed, loaderFiles)
      return await this.#report('current')
    }
    await this.#copy(this.#shipped, this.#trial, loaderFiles)
    const entry = (await this.#bootEntries()).trial ?? (await this.#createTrialEntry())
    await this.#run('efibootmgr', ['--bootnext', entry])
    await this.#report('pending')
  }

  /** Steps 2 to 4, at every healthy boot. */
  async settle(): Promise<BootLoaderState> {
    const hasFailed = existsSync(this.#trial) && !(await this.#finishTrial())
    const isCurrent = loaderFiles.every((name) =>
      isSame(join(this.#shipped, name), join(this.#installed, name)),
    )
    const state = isCurrent ? 'current' : hasFailed ? 'failed' : 'outdated'
    await this.#report(state)
    return state
  }

  get #isBios(): boolean {
    return bootStatus(this.#paths)?.secureBoot === 'bios'
  }

  /** @returns whether the trial loader started this boot */
  async #finishTrial(): Promise<boolean> {
    const { trial, current, order } = await this.#bootEntries()
    const hasPassed = trial !== undefined && trial === current
    if (hasPassed) {
      await this.#run('efibootmgr', ['--bootorder', [...new Set([trial, ...order])].join(',')])
      await this.#copy(this.#trial, this.#installed, loaderFiles)
    }
    if (trial !== undefined) await this.#run('efibootmgr', ['--delete-bootnum', '--bootnum', trial])
    rmSync(this.#trial, { recursive: true })
    await this.#run('sync', ['--file-system', this.#paths.esp])
    return hasPassed
  }

  async #createTrialEntry(): Promise<string> {
    const disk = (await this.#run('lsblk', ['-dnpo', 'PKNAME', '/dev/disk/by-partlabel/esp'])).trim()
    const place = ['--disk', disk, '--part', '2', '--loader', `\\EFI\\${trialName}\\BOOTX64.EFI`]
    await this.#run('efibootmgr', ['--create-only', '--label', trialName, ...place])
    const { trial } = await this.#bootEntries()
    if (trial === undefined)
      throw new Error('The firmware did not store the boot entry. Repair the boot loader with the installer.')
    return trial
  }

  async #bootEntries(): Promise<{ trial: string | undefined; current: string | undefined; order: string[] }> {
    const list = this.#isBios ? '' : await this.#run('efibootmgr', [])
    const order = /^BootOrder: (\S+)/m.exec(list)?.[1]?.split(',') ?? []
    return {
      trial: new RegExp(`^Boot([0-9A-F]{4})[* ] ${trialName}\\s`, 'm').exec(list)?.[1],
      current: /^BootCurrent: (\S+)/m.exec(list)?.[1],
      // Firmware may list entries that do not exist, which efibootmgr refuses to write back.
      order: order.filter((entry) => list.includes(`\nBoot${entry}`)),
    }
  }

  async #copy(from: string, to: string, names: readonly string[]): Promise<void> {
    mkdirSync(to, { recursive: true })
    for (const name of names) {
      if (isSame(join(from, name), join(to, name))) continue
      // The only mode that the ESP's mount options allow.
      await atomicWriteFile(join(to, name), readFileSync(join(from, name)), 0o700)
      // On FAT, flushing a file and its folder does not make a new folder or a rename durable.
      await this.#run('sync', ['--file-system', to])
    }
  }

  async #report(state: BootLoaderState): Promise<void> {
    await atomicWriteFile(this.#paths.bootLoaderState, `${state}\n`, 0o644)
  }
}

const isSame = (source: string, target: string): boolean =>
  existsSync(target) && readFileSync(source).equals(readFileSync(target))
