/** Errors of the subscribe routes, in ntfy's format and with its codes. */
import { errorStatus, type HoldfastError } from '@holdfast/api/contract/errors'

/** The first 3 digits of a code are its HTTP status. */
const codes = {
  invalidSince: 40008,
  upgradeMissing: 40016,
  unauthorized: 40101,
  forbidden: 40301,
  notFound: 40401,
} as const

export class SubscribeError extends Error {
  readonly code: number
  readonly status: number

  constructor(code: keyof typeof codes | number, message: string) {
    super(message)
    this.code = typeof code === 'number' ? code : codes[code]
    this.status = Math.floor(this.code / 100)
  }

  /** ntfy's general error of a status ends in 01. */
  static of({ code, message }: HoldfastError): SubscribeError {
    return new SubscribeError(errorStatus[code] * 100 + 1, message)
  }

  get body(): object {
    return { code: this.code, http: this.status, error: this.message }
  }
}
