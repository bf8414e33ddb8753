import { HoldfastError } from '@holdfast/api/contract/errors'

/** The only error that the throttle counts and audits as a failed attempt. */
export const wrongCredentials = (message: string) => new HoldfastError('wrong-credentials', message)
