import { HoldfastError } from '@holdfast/api/contract/errors'

export const refusal = (message: string): HoldfastError => new HoldfastError('bad-request', message)
