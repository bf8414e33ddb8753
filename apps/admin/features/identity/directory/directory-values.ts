/** Converts between the directory form's flat values and the contract's configuration. */

import {
  keepsBindPassword,
  type LdapConfig,
  type LdapSet,
  type LdapSettings,
  ldapConfig,
  ldapDefaults,
  ldapPresets,
  maxBindPasswordLength,
} from '@holdfast/api/contract/ldap'
import { t } from '@lingui/core/macro'
import * as z from 'zod'
import { nullIfEmpty } from '../../../components/forms/text-field.tsx'
import { mappingRows, rowsOf } from './mapping-rows.ts'

const { shape } = ldapConfig

const fields = ldapConfig.extend({
  urls: z
    .string()
    .transform((text) => text.split(/[\s,]+/).filter((url) => url !== ''))
    .refine((urls) => urls.length > 0, t`Enter at least one server URL.`)
    .pipe(shape.urls),
  ca: nullIfEmpty.pipe(shape.ca.unwrap()),
  groupBase: nullIfEmpty.pipe(shape.groupBase.unwrap()),
  mappings: mappingRows.superRefine((mappings, context) => {
    // The input doubles as the search box, so it may still hold a search text.
    const index = mappings.findIndex(({ external }) => !external.includes('='))
    if (index >= 0)
      context.addIssue({
        code: 'custom',
        path: [index],
        message: t`choose a group from the list, or enter its distinguished name`,
      })
  }),
  offlineHours: shape.offlineHours.unwrap(),
  syncMinutes: shape.syncMinutes.unwrap(),
  createAccounts: shape.createAccounts.unwrap(),
  bindPassword: z.string().max(maxBindPasswordLength),
  version: z.int(),
})
export type DirectoryValues = z.input<typeof fields>

export const directorySchema = (saved: LdapConfig | null) =>
  fields
    .refine((values) => values.bindPassword !== '' || keepsBindPassword(saved, values), {
      path: ['bindPassword'],
      message:
        saved === null
          ? t`Enter the bind password.`
          : t`Enter the bind password again, because a server, the CA or the bind DN has changed.`,
    })
    .transform(
      ({ version, bindPassword, ...config }): LdapSet => ({
        version,
        config,
        ...(bindPassword !== '' && { bindPassword }),
      }),
    )

const blank: LdapConfig = {
  kind: 'active-directory',
  ...ldapPresets['active-directory'],
  ...ldapDefaults,
  urls: [],
  ca: null,
  bindDn: '',
  userBase: '',
  groupBase: null,
  mappings: [],
}

export function valuesOf({ version, config }: LdapSettings): DirectoryValues {
  const shown = config ?? blank
  return {
    ...shown,
    urls: shown.urls.join(' '),
    ca: shown.ca ?? '',
    groupBase: shown.groupBase ?? '',
    mappings: rowsOf(shown.mappings),
    bindPassword: '',
    version,
  }
}
