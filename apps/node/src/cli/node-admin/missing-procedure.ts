import { HoldfastError } from '@holdfast/api/contract/errors'

/** An older node answers with the name of the procedure that it lacks. A permission error also names the procedure. */
export const isMissingProcedure = (error: Error, names: RegExp): boolean =>
  error instanceof HoldfastError && error.code === 'not-found' && names.test(error.message)
