import { clusterJoin } from '@holdfast/api/contract/cluster'
import { setupInput } from '@holdfast/api/contract/setup'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { optional } from '../../../components/forms/text-field.tsx'
import { isRepeated, newPassword } from '../../identity/sign-in/new-password-fields.tsx'
import { publicNamesText } from '../../network/trust/public-names.ts'
import { modes } from './draft.ts'

/** The code on a new node's console: two groups of four (Crockford's alphabet). */
export const setupCode = z
  .string()
  .trim()
  .regex(/^(?:[\s-]*[0-9A-Za-z]){8}$/, t`Enter the 8 letters and digits shown on the node’s console.`)

const { facility, domain, nodeName, owner, displayName } = setupInput.shape

/** One schema for each step of the wizard that asks something. */
export const codeStep = z.object({ mode: z.enum(modes), code: setupCode })
export const facilityStep = z.object({
  facility,
  domain: optional(domain),
  publicNames: publicNamesText,
  nodeName,
})
export const ownerStep = z
  .object({ owner, displayName: optional(displayName), ...newPassword })
  .refine(...isRepeated)
export const joinStep = z.object({
  joinCode: z
    .string()
    .trim()
    .min(20, t`Paste the complete join code from a cluster member.`)
    .pipe(clusterJoin.shape.code),
  nodeName,
  address: optional(clusterJoin.shape.address),
})
