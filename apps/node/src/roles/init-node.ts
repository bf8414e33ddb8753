import { domainSchema, hostOf, publicNamesSchema } from '@holdfast/api/contract/domain'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { displayNameSchema, nameSchema } from '@holdfast/api/contract/names'
import type * as z from 'zod'
import { readEnvironment } from '../config/env.ts'
import { loadConfig } from '../config/load-config.ts'
import { openDataFolder } from '../data/data-folder.ts'
import { systemClock } from '../platform/clock.ts'
import { createLogger } from '../platform/logger.ts'
import { version } from '../platform/version.ts'
import { type CreatedFacility, type NewFacility, SetupService } from '../services/identity/auth/setup.ts'
import { workOffline } from './offline.ts'

export interface InitOptions {
  dataDir: string
  facility: string
  /** Made from the facility's name when absent. */
  domain?: string
  /** What else the CA may issue for. */
  permit?: readonly string[]
  nodeName: string
  admin: string
  adminPassword: string
  displayName?: string
  /** Also creates the default channel `everyone`. */
  everyoneChannel?: boolean | undefined
  /** Takes the place of a new backup key. Without `backupKey`, the facility gets none. */
  backupKeys?: Pick<NewFacility, 'backupKey' | 'backupSigningKey'> | undefined
}

/**
 * Makes a facility in an empty data folder, without serving it.
 * @throws HoldfastError `already-set-up`, `weak-password`, `bad-request`; the data folder's errors
 */
export async function initNode(
  options: InitOptions,
): Promise<{ nodeId: string; host: string; caFingerprint: string } & Omit<CreatedFacility, 'owner'>> {
  const facility = checked(displayNameSchema, options.facility, 'facility name')
  const nodeName = checked(nameSchema, options.nodeName, 'node name')
  const owner = checked(nameSchema, options.admin, 'admin name')
  const displayName = checked(displayNameSchema, options.displayName ?? options.admin, 'display name')
  const domain = options.domain === undefined ? undefined : checked(domainSchema, options.domain, 'domain')
  const permit = checked(publicNamesSchema, options.permit ?? [], 'public names')
  const { publicNames } = await loadConfig({
    flags: { dataDir: options.dataDir },
    variables: readEnvironment().holdfast,
  })
  const logger = createLogger({ level: 'warn' })
  const folder = await openDataFolder({
    dataDir: options.dataDir,
    facility,
    nodeName,
    publicNames,
    clock: systemClock,
  })
  return await workOffline(folder, { logger }, async (core) => {
    const { directory, proposer, passwords, setupCode, clock } = core
    const setup = new SetupService({ folder, directory, proposer, passwords, setupCode, clock, version })
    if (setup.setUp)
      throw new HoldfastError(
        'already-set-up',
        `${folder.path} already contains the facility ${directory.settings.get('facility')}: run holdfast serve, or choose an empty folder.`,
      )
    const { recoveryCodes, secretBackupKey } = await setup.create({
      facility,
      domain,
      publicNames: permit,
      nodeName,
      owner,
      displayName,
      password: options.adminPassword,
      everyoneChannel: options.everyoneChannel,
      ...(options.backupKeys && { backupKey: null, ...options.backupKeys }),
    })
    return {
      nodeId: folder.identity.nodeId,
      host: hostOf(nodeName, directory.settings.get('domain') ?? ''),
      caFingerprint: folder.caFingerprint.colons,
      recoveryCodes,
      secretBackupKey,
    }
  })
}

function checked<Value>(schema: z.ZodType<Value>, value: unknown, what: string): Value {
  const parsed = schema.safeParse(value)
  if (parsed.success) return parsed.data
  throw new HoldfastError(
    'bad-request',
    `The ${what} ${JSON.stringify(value)} cannot be used: ${parsed.error.issues[0]?.message}.`,
  )
}
