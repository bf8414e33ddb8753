/** The file of the setting `setupFile`. All nodes of a cluster share it, so it names no node and no network. */
import { readFile, stat } from 'node:fs/promises'
import * as z from 'zod'
import {
  checkBackupKey,
  checkFacility,
  facilityFields,
  maxSetupBytes,
  parseSetup,
  SetupFileError,
} from './setup-file.ts'

/** An impostor can test guesses offline, so the key must be random. */
const joinKeySchema = z
  .string()
  .min(32, 'it must have at least 32 random characters, as from openssl rand -hex 32')
  .max(1024)

const facilitySchema = z
  .strictObject({ ...facilityFields, joinKey: joinKeySchema.optional() })
  .superRefine(checkFacility)
export type ContainerFacility = z.output<typeof facilitySchema>

const keyOnlySchema = z.strictObject({ joinKey: joinKeySchema })

export type ContainerSetup = ContainerFacility | z.output<typeof keyOnlySchema>

/** @throws SetupFileError */
export async function parseContainerSetup(bytes: Uint8Array, origin: string): Promise<ContainerSetup> {
  const setup = parseSetup<ContainerSetup>(bytes, origin, {
    needs: 'facility, owner and password, or joinKey',
    schemaFor: (fields) => (fields.join() === 'joinKey' ? keyOnlySchema : facilitySchema),
  })
  if ('facility' in setup) await checkBackupKey(setup, origin)
  return setup
}

/** @returns null without a file @throws SetupFileError */
export async function readContainerSetup(file: string | null): Promise<ContainerSetup | null> {
  if (file === null) return null
  const unreadable = (cause: NodeJS.ErrnoException): never => {
    const why = { ENOENT: 'it does not exist', EACCES: 'the node’s user has no read permission' }[
      cause.code ?? ''
    ]
    throw new SetupFileError(`The set-up file ${file} cannot be read: ${why ?? cause.message}.`, { cause })
  }
  const { size } = await stat(file).catch(unreadable)
  if (size > maxSetupBytes)
    throw new SetupFileError(`The set-up file ${file} is larger than ${maxSetupBytes} bytes.`)
  return await parseContainerSetup(await readFile(file).catch(unreadable), file)
}
