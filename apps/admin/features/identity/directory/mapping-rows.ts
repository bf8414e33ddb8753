import { type MappableRole, type ProviderMapping, providerMappings } from '@holdfast/api/contract/identities'
import * as z from 'zod'

/** A mapping as the form holds it. An empty string means none. */
export interface MappingRow {
  external: string
  group: string
  role: MappableRole | ''
}

export const rowsOf = (mappings: readonly ProviderMapping[]): MappingRow[] =>
  mappings.map(({ external, group, role }) => ({ external, group: group ?? '', role: role ?? '' }))

export const mappingRows = z
  .custom<MappingRow[]>()
  .transform(
    (rows): z.input<typeof providerMappings> =>
      rows.map(({ external, group, role }) => ({
        external: external.trim(),
        ...(group !== '' && { group }),
        ...(role !== '' && { role }),
      })),
  )
  .pipe(providerMappings)
