/**
 * Set-up without a person: one JSON object from a credential of the hypervisor, or from a stick whose file is signed.
 * It makes a facility, or has the node join one with the code of an invitation. Nobody is there to receive a recovery
 * kit, so the file brings the public half of a backup key, and the owner creates recovery codes after signing in.
 */

import { backupKeyInput, recipientSchema } from '@holdfast/api/contract/backups'
import { addressSchema, joinCodeSchema } from '@holdfast/api/contract/cluster'
import { domainSchema, publicNamesSchema } from '@holdfast/api/contract/domain'
import { cardSettingsSchema, machineLimits } from '@holdfast/api/contract/machine'
import { displayNameSchema, nameSchema } from '@holdfast/api/contract/names'
import * as z from 'zod'
import { unicodeText } from '../../platform/unicode-text.ts'
import { defaultPolicy } from '../../state/facility-settings.ts'
import { checkPassword } from '../../trust/password-rules.ts'
import { addressFault, gatewayFault, isAddress } from '../network/addresses.ts'
import { syntaxErrorLine } from './json-error-line.ts'

/** A password is longer than a name and shorter than a page. */
const maxPasswordChars = 1024
export const maxSetupBytes = 64 * 1024

/** Name or MAC address. */
const cardSchema = z.string().min(1).max(64)

/** Address of this machine; without it DHCP gives one. */
const networkSchema = z
  .strictObject({
    address: z
      .string()
      .superRefine((text, context) => say(context, addressFault(text)))
      .optional(),
    gateway: z.string().optional(),
    /** Without it, every card gets the address. */
    card: cardSchema.optional(),
    backups: z.array(cardSchema).max(machineLimits.backupCards).optional(),
    searchDomains: cardSettingsSchema.shape.searchDomains,
    vlan: cardSettingsSchema.shape.vlan.optional(),
    dns: cardSettingsSchema.shape.dns.optional(),
    ntp: z
      .array(z.string().refine(isAddress, 'it must be an IP address, such as 10.0.0.2'))
      .max(machineLimits.timeServers)
      .default([]),
  })
  .superRefine(({ address, gateway, card, vlan, dns, backups, searchDomains }, context) => {
    if (card === undefined && (vlan ?? dns) !== undefined) say(context, 'vlan and dns need a card', 'card')
    if (card === undefined && (backups ?? searchDomains) !== undefined)
      say(context, 'backups and searchDomains need a card', 'card')
    if (address === undefined && (card === undefined || gateway !== undefined))
      say(context, 'it is required with a gateway, or without a card', 'address')
    if (address === undefined || addressFault(address) !== null) return
    if (gateway !== undefined) say(context, gatewayFault(gateway, address), 'gateway')
  })

function say(context: z.RefinementCtx, fault: string | null, ...path: string[]): void {
  if (fault !== null) context.addIssue({ code: 'custom', message: fault.replace(/\.$/, ''), path })
}

const backupKeysSchema = z.object({
  backupKey: recipientSchema.optional(),
  backupSigningKey: backupKeyInput.shape.signingKey,
})
export type BackupKeyFields = z.output<typeof backupKeysSchema>

/** The description of a new facility, which the appliance and containers share. */
export const facilityFields = {
  facility: displayNameSchema,
  domain: domainSchema.optional(),
  publicNames: publicNamesSchema.default([]),
  owner: nameSchema,
  displayName: displayNameSchema.optional(),
  password: z.string().min(1).max(maxPasswordChars),
  ...backupKeysSchema.shape,
}
type FacilityFields = z.output<z.ZodObject<typeof facilityFields>> & { nodeName?: string | undefined }

const facilitySchema = z
  .strictObject({ ...facilityFields, nodeName: nameSchema, network: networkSchema.optional() })
  .superRefine(checkFacility)
export type FacilitySetup = z.infer<typeof facilitySchema>

export const joinSchema = z.strictObject({
  /** What `holdfast cluster invite` or `holdfast edge invite` printed. */
  join: joinCodeSchema,
  nodeName: nameSchema,
  /** Where the other nodes reach this one; its first address on the LAN without it. */
  address: addressSchema.optional(),
  network: networkSchema.optional(),
})
export type JoinSetup = z.infer<typeof joinSchema>

export type SetupFile = FacilitySetup | JoinSetup

/** Applies the rules of set-up before anything is changed. */
export function checkFacility(value: FacilityFields, context: z.RefinementCtx): void {
  if (value.backupSigningKey !== undefined && value.backupKey === undefined)
    say(context, 'it requires backupKey', 'backupSigningKey')
  const { password, owner, displayName = owner, facility, nodeName = owner } = value
  try {
    const names = [owner, displayName, facility, nodeName]
    checkPassword(password, { minLength: defaultPolicy.passwordMinLength, notEqualTo: names })
  } catch (error) {
    say(context, (error as Error).message, 'password')
  }
}

/** @throws SetupFileError in one line that names what is wrong and where it came from */
export function parseSetupFile(bytes: Uint8Array, origin: string): SetupFile {
  return parseSetup<SetupFile>(bytes, origin, {
    needs: 'facility, nodeName, owner and password, or join and nodeName',
    schemaFor: (fields) => (fields.includes('join') ? joinSchema : facilitySchema),
  })
}

/** Ignores the other fields of a set-up. @throws SetupFileError */
export async function parseBackupKeys(bytes: Uint8Array, origin: string): Promise<BackupKeyFields> {
  const keys = parseSetup(bytes, origin, { needs: 'backupKey', schemaFor: () => backupKeysSchema })
  await checkBackupKey(keys, origin)
  return keys
}

/** Nobody could open the backups for a mistyped key. @throws SetupFileError */
export async function checkBackupKey({ backupKey }: BackupKeyFields, origin: string): Promise<void> {
  if (backupKey === undefined) return
  const { Encrypter } = await import('age-encryption')
  try {
    new Encrypter().addRecipient(backupKey)
  } catch (cause) {
    throw new SetupFileError(
      `The set-up in ${origin} is not valid at backupKey: its checksum does not match.`,
      { cause },
    )
  }
}

/** @throws SetupFileError */
export function parseSetup<Setup>(
  bytes: Uint8Array,
  origin: string,
  { needs, schemaFor }: { needs: string; schemaFor: (fields: string[]) => z.ZodType<Setup> },
): Setup {
  let value: unknown
  let text = ''
  try {
    text = unicodeText(bytes, origin)
    value = JSON.parse(text)
  } catch {
    const place =
      text.trim() === ''
        ? ''
        : ` at line ${syntaxErrorLine(text)} (comments and trailing commas are not allowed)`
    throw new SetupFileError(`The set-up in ${origin} is not valid JSON${place}; it needs ${needs}.`)
  }
  const parsed = schemaFor(Object.keys(value ?? {})).safeParse(value)
  if (parsed.success) return parsed.data
  const issue = parsed.error.issues[0]
  throw new SetupFileError(
    `The set-up in ${origin} is not valid at ${issue?.path.join('.') || 'the top level'}: ${issue?.message}.`,
  )
}

export class SetupFileError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'SetupFileError'
  }
}
