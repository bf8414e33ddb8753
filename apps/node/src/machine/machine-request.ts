/** The files through which the daemon asks root to change the network, time servers or power state, and root answers. */
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { networkSettingsSchema, powerActionSchema, timeServersSchema } from '@holdfast/api/contract/machine'
import * as z from 'zod'
import { readSmallFile } from '../platform/daemons-folder.ts'
import { atomicWriteFile } from '../platform/files.ts'
import type { AppliancePaths } from './paths.ts'

const maxRequestBytes = 256 * 1024

const id = z.string().max(64)
const version = z.string().max(64)

export const machineRequestSchema = z.discriminatedUnion('do', [
  z.strictObject({ do: z.literal('network'), id, version, cards: networkSettingsSchema }),
  /** `id` is that of the pending network change. */
  z.strictObject({ do: z.enum(['confirm', 'revert']), id }),
  z.strictObject({ do: z.literal('time'), id, version, servers: timeServersSchema }),
  z.strictObject({ do: z.literal('power'), id, action: powerActionSchema }),
  z.strictObject({ do: z.literal('boot-loader'), id }),
])
export type MachineRequest = z.infer<typeof machineRequestSchema>

const statusSchema = z.object({
  /** The latest network change. */
  network: z
    .object({
      id,
      state: z.enum(['pending', 'confirmed', 'reverted', 'failed']),
      cards: networkSettingsSchema,
      /** False while the previous settings still apply, when a confirmation would prove nothing. */
      isApplied: z.boolean().optional(),
      /** By `monotonicMs`. */
      deadlineMs: z.number(),
      problem: z.string().nullable(),
    })
    .optional(),
  /** The result of the latest time, power or boot loader request. */
  answer: z.object({ id, problem: z.string().nullable() }).optional(),
})
export type MachineStatus = z.infer<typeof statusSchema>

/** CLOCK_MONOTONIC, which all processes share and no time server steps. */
export const monotonicMs = (): number => Number(process.hrtime.bigint() / 1_000_000n)

export const hasMachineRequest = (paths: AppliancePaths): boolean => existsSync(paths.machineRequest)

/** Called by the daemon. */
export async function requestMachine(paths: AppliancePaths, request: MachineRequest): Promise<void> {
  await atomicWriteFile(paths.machineRequest, `${JSON.stringify(request)}\n`)
}

/** Called by root. @returns null if there is no request, or an invalid one, which is discarded */
export async function takeMachineRequest(paths: AppliancePaths): Promise<MachineRequest | null> {
  if (!hasMachineRequest(paths)) return null
  try {
    return machineRequestSchema.parse(JSON.parse(await readSmallFile(paths.machineRequest, maxRequestBytes)))
  } catch {
    return null
  } finally {
    rmSync(paths.machineRequest, { force: true })
  }
}

export function machineStatus(paths: AppliancePaths): MachineStatus {
  try {
    return statusSchema.parse(JSON.parse(readFileSync(paths.machineStatus, 'utf8')))
  } catch {
    return {}
  }
}

/** Called by root. */
export async function reportStatus(paths: AppliancePaths, change: MachineStatus): Promise<void> {
  await atomicWriteFile(
    paths.machineStatus,
    `${JSON.stringify({ ...machineStatus(paths), ...change })}\n`,
    0o644,
  )
}
