import { setTimeout as sleep } from 'node:timers/promises'
import { passes } from '@holdfast/api/client/errors'
import { HoldfastError } from '@holdfast/api/contract/errors'
import * as z from 'zod'
import { askToJoin } from '../../../cluster/join/ask-facility.ts'
import { decodeGrantCode, type FacilityCode } from '../../../cluster/join/join-code.ts'
import { readSecretFile } from '../../../config/secrets.ts'
import { safeHostname } from '../../../data/own-names.ts'
import type { Logger } from '../../../platform/logger.ts'
import { joinEdge } from './join-edge.ts'

/** The retry interval. Containers start in any order, so the core may not be running yet. */
const againMs = 2000

const invitationSchema = z.object({ code: z.string() })

/**
 * Enrols an empty data folder as a gateway. The grant creates a separate invitation for each gateway.
 * @throws HoldfastError and the data folder's errors, if retrying cannot help
 */
export async function joinAsGateway({
  dataDir,
  codeFile,
  logger,
}: {
  dataDir: string
  codeFile: string
  logger: Logger
}): Promise<void> {
  const grant = decodeGrantCode(await codeIn(codeFile, logger))
  // The invitation is reused across retries, because the grant creates only a limited number.
  let code: string | null = null
  for (;;) {
    try {
      code ??= await newInvitation(grant)
      await joinEdge({ dataDir, code, nodeName: safeHostname() })
      return
    } catch (error) {
      // Another gateway was invited concurrently under the same number, which replaced this invitation.
      const isReplaced = code !== null && error instanceof HoldfastError && error.code === 'wrong-code'
      if (isReplaced) code = null
      else if (!passes(error)) throw error
      logger.warn(`the core has not accepted this gateway yet: ${(error as Error).message}`)
      await sleep(againMs * (0.5 + Math.random()))
    }
  }
}

/** Waits for the code file. The code is created on a running node, which may have started at the same time as its gateways. */
async function codeIn(file: string, logger: Logger): Promise<string> {
  for (let told = ''; ; await sleep(againMs)) {
    try {
      return (await readSecretFile(file, 'the code from "holdfast grant create gateway"')).reveal()
    } catch (error) {
      const { message } = error as Error
      if (message !== told) logger.warn(`waiting for the gateway code: ${message}`)
      told = message
    }
  }
}

async function newInvitation(grant: FacilityCode): Promise<string> {
  const made = await askToJoin(grant, ({ grants }) => grants.use.mutate({ secret: grant.secret }))
  return invitationSchema.parse(made).code
}
