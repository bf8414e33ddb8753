import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Text } from '@holdfast/api/contract/text-fields'

export const refusal = (message: Text): HoldfastError => new HoldfastError('bad-request', message)
