/** A VM's TPM 2.0, emulated by swtpm. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { existsSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { tpmSocketOf, type VmOptions } from './vm-arguments.ts'

export async function startTpm(options: VmOptions): Promise<ChildProcess | null> {
  if (!options.tpm) return null
  const [state, socket] = [join(options.folder, `tpm-${options.tpm}`), tpmSocketOf(options)]
  mkdirSync(state, { recursive: true })
  rmSync(socket, { force: true })
  // The emulated firmware hashes every file once for each PCR bank.
  execFileSync('swtpm_setup', ['--tpm2', '--tpmstate', state, '--pcr-banks', 'sha256', '--not-overwrite'])
  const args = ['socket', '--tpm2', '--tpmstate', `dir=${state}`, '--ctrl', `type=unixio,path=${socket}`]
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', 'swtpm', ...args], { stdio: 'ignore' })
  while (!existsSync(socket) && child.exitCode === null) await sleep(50)
  return child
}
