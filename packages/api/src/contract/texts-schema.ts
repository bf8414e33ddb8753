import * as z from 'zod'
import { nodeTextSchema } from './node-text-schema.ts'

const text = z.union([z.string(), nodeTextSchema])

/** The `texts` of a result (text-fields.ts). An invalid value is left out, because the English fields must still arrive. */
export const optionalTexts = z
  .record(z.string(), z.union([text, z.array(text)]))
  .optional()
  .catch(undefined)
