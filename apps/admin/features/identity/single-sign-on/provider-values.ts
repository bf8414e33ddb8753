/** Converts between the stored configuration and the form's values. */
import { type OidcSet, type OidcStatus, oidcConfig, oidcDefaults, oidcSet } from '@holdfast/api/contract/oidc'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { mappingRows, rowsOf } from '../directory/mapping-rows.ts'

const { shape } = oidcConfig
const trimmed = z.string().trim()

const fields = z.object({
  /** A form value, so that it stays at the version on which the edits are based. */
  version: oidcSet.shape.version,
  issuer: trimmed.pipe(shape.issuer),
  clientId: trimmed.pipe(shape.clientId),
  isPublicClient: z.boolean(),
  clientSecret: trimmed,
  // Not trimmed, because a changed certificate requires the client secret again.
  ca: z
    .string()
    .transform((pem) => (pem.trim() === '' ? null : pem))
    .pipe(shape.ca.unwrap()),
  label: trimmed.transform((text) => text || oidcDefaults.label).pipe(shape.label.unwrap()),
  scopes: trimmed.pipe(shape.scopes.unwrap()),
  nameClaim: trimmed.pipe(shape.nameClaim.unwrap()),
  displayNameClaim: trimmed.pipe(shape.displayNameClaim.unwrap()),
  groupsClaim: trimmed.pipe(shape.groupsClaim.unwrap()),
  requiredGroup: trimmed.transform((text) => text || null).pipe(shape.requiredGroup.unwrap()),
  idTokenOnly: z.boolean(),
  trustPromptLogin: z.boolean(),
  mappings: mappingRows,
})

export type ProviderValues = z.input<typeof fields>

export function valuesOf({ version, config, hasClientSecret }: OidcStatus): ProviderValues {
  const { label, scopes, nameClaim, displayNameClaim, groupsClaim } = config ?? oidcDefaults
  return {
    version,
    issuer: config?.issuer ?? '',
    clientId: config?.clientId ?? '',
    isPublicClient: config !== null && !hasClientSecret,
    clientSecret: '',
    ca: config?.ca ?? '',
    label: label === oidcDefaults.label ? '' : label,
    scopes,
    nameClaim,
    displayNameClaim,
    groupsClaim,
    requiredGroup: config?.requiredGroup ?? '',
    idTokenOnly: config?.idTokenOnly ?? false,
    trustPromptLogin: config?.trustPromptLogin ?? false,
    mappings: rowsOf(config?.mappings ?? []),
  }
}

/** An empty secret means the stored one, which the node sends only to the unchanged provider. */
export const providerSchema = ({ config: saved, hasClientSecret }: OidcStatus) =>
  fields.transform(({ version, isPublicClient, clientSecret, ...config }, context): OidcSet => {
    if (isPublicClient) return { version, config, clientSecret: null }
    if (clientSecret !== '') return { version, config, clientSecret }
    const isSameProvider =
      config.issuer === saved?.issuer && config.clientId === saved.clientId && config.ca === saved.ca
    if (!hasClientSecret || !isSameProvider)
      context.addIssue({
        code: 'custom',
        path: ['clientSecret'],
        message: hasClientSecret
          ? t`Enter the secret again, because the issuer, client ID or CA certificate changed.`
          : t`Enter the client secret, or select “Public client”.`,
      })
    return { version, config }
  })
