import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Text } from '@holdfast/api/contract/text-fields'

/** The answer of a node that lets no client in. Nothing was done: the client may ask another one. */
export const keptOut = (why: Text) => new HoldfastError('no-quorum', why, { retryAfterMs: 1000 })

export const noFacility = 'This node has no facility yet.'

/** The server could not start to listen; the message is one line that says why and how to fix it. */
export class ListenError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'ListenError'
  }
}

/** Explains the system's refusal to listen to the person who started the node. */
export function listenError(error: NodeJS.ErrnoException, host: string, port: number): ListenError {
  return new ListenError(explain(error, host, port), { cause: error })
}

function explain(error: NodeJS.ErrnoException, host: string, port: number): string {
  switch (error.code) {
    case 'EADDRINUSE':
      return `Port ${port} is in use by another program: stop it or start with --port.`
    case 'EACCES':
      return `Port ${port} is a privileged port: set --port to 1024 or above, or give the program CAP_NET_BIND_SERVICE.`
    case 'EADDRNOTAVAIL':
      return `This machine has no address ${host}: set --host to one of its addresses, or omit --host to listen on all.`
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return `The name ${host} does not resolve: set --host to an address of this machine.`
    default:
      return `Listening on ${host} port ${port} failed: ${error.message}.`
  }
}

/** The certificate or the key cannot be used; the message names neither's content. */
export class CertificateError extends Error {
  constructor(cause: unknown) {
    const why = cause instanceof Error ? cause.message : String(cause)
    super(`The node's certificate and key cannot be used (${why}): check them with "holdfast doctor".`, {
      cause,
    })
    this.name = 'CertificateError'
  }
}

export const notServed = (what: string) =>
  new HoldfastError('not-found', `This node does not serve ${what}. Use another node.`)
