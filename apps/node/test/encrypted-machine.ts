/** An appliance in a folder, with a TPM-encrypted disk and an outdated boot loader. */
import { randomInt } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { BootStatus } from '../src/machine/boot/boot-status.ts'
import { reportStatus, takeMachineRequest } from '../src/machine/machine-request.ts'
import { NetworkMachine } from '../src/machine/network/network-fixture.ts'

export class EncryptedMachine extends NetworkMachine {
  readonly env = { HOLDFAST_MACHINE_ROOT: this.root }
  recoveryKey = ''

  constructor(status: Partial<BootStatus> = {}) {
    super()
    mkdirSync(this.paths.disk, { recursive: true })
    writeFileSync(this.paths.bootLoaderState, 'outdated\n')
    this.boot(status)
    this.createKey()
  }

  boot(status: Partial<BootStatus>): void {
    const whole: BootStatus = { encryption: 'tpm', hasTpm: true, secureBoot: 'off', ...status }
    writeFileSync(this.paths.bootStatus, JSON.stringify(whole))
  }

  createKey(): void {
    this.recoveryKey = Array.from({ length: 8 }, () => randomInt(100_000, 1_000_000)).join('-')
    writeFileSync(join(this.paths.disk, 'recovery-key'), `${this.recoveryKey}\n`)
  }

  /** Answers in root's place. @returns the kind of request; null: none is waiting */
  async answer(): Promise<string | null> {
    const request = await takeMachineRequest(this.paths)
    if (request === null) return null
    if (request.do === 'boot-loader') writeFileSync(this.paths.bootLoaderState, 'pending\n')
    await reportStatus(this.paths, { answer: { id: request.id, problem: null } })
    return request.do
  }
}
