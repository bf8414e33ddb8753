/** The state folder's record of a cluster: its processes and cgroups. It lets any later command stop the cluster or remove its remains. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { removeCgroup } from './cgroups.ts'
import { stateFolder } from './layout.ts'

interface ClusterRecord {
  supervisorPid: number
  cgroups: string[]
}

export const supervisorFile = join(import.meta.dirname, 'supervisor.ts')
const recordFile = join(stateFolder, 'cluster.json')
/** A hang guard for the end of all processes. */
const exitTimeoutMs = 120_000
export const pollMs = 200

export const writeRecord = (record: ClusterRecord): void => writeFileSync(recordFile, JSON.stringify(record))

function readIfPresent(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    return undefined
  }
}

const readRecord = (): Partial<ClusterRecord> => JSON.parse(readIfPresent(recordFile) || '{}')

/** The command line shows whether another program has reused the process ID. */
export const isSupervisor = (pid: number | undefined): boolean =>
  readIfPresent(`/proc/${pid}/cmdline`)?.includes(supervisorFile) ?? false

export function runningSupervisor(): number | undefined {
  const { supervisorPid } = readRecord()
  return isSupervisor(supervisorPid) ? supervisorPid : undefined
}

/** The host's ID of process 1 in the namespaces: the child of `unshare`, which is the supervisor's child. */
export function firstProcess(supervisorPid: number): number | undefined {
  const childOf = (pid: number | undefined) =>
    Number.parseInt(readIfPresent(`/proc/${pid}/task/${pid}/children`) ?? '', 10) || undefined
  return childOf(childOf(supervisorPid))
}

export const isReady = (): boolean => existsSync(join(stateFolder, 'ready'))

/** Removes the cgroups as soon as their processes have ended, and then the state folder. */
export async function removeRemains(): Promise<void> {
  const deadline = Date.now() + exitTimeoutMs
  for (const folder of readRecord().cgroups ?? [])
    while (existsSync(folder)) {
      try {
        removeCgroup(folder)
      } catch (error) {
        if (Date.now() > deadline) throw error
        await sleep(pollMs)
      }
    }
  rmSync(stateFolder, { recursive: true, force: true })
}
