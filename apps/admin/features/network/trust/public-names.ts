import { publicNamesSchema } from '@holdfast/api/contract/domain'
import * as z from 'zod'

/** Names on the internet in one line, with commas or spaces between them. */
export const publicNamesText = z
  .string()
  .transform((text) => text.split(/[\s,;]+/).filter((name) => name !== ''))
  .pipe(publicNamesSchema)
