import type { IncomingMessage, ServerResponse } from 'node:http'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { HttpDependencies } from '../dependencies.ts'
import { maxVoucherLength, provenance, readBody, voucherCookie } from '../request.ts'
import { methodAllowed } from './answers.ts'
import { isMemberPage } from './other-pages.ts'

const compactJws = /^[\w-]+\.[\w-]+\.[\w-]+$/

/**
 * Returns a device voucher as a cookie for this host, which no script can read. The browser has no session at another member, so none
 * is needed; the voucher is verified when it is used.
 */
export async function storeVoucher(
  dependencies: HttpDependencies,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  if (!methodAllowed(request, response, ['POST'])) return
  const isMember = isMemberPage(dependencies, request)
  if (!isMember && provenance(request) !== 'own')
    throw new HoldfastError('forbidden', 'Only a page of this facility may store a voucher.')
  const invalid = () => new HoldfastError('bad-request', 'The body must be a device voucher.')
  const voucher = String(await readBody(request, { maxBytes: maxVoucherLength, tooLarge: invalid }))
  if (!compactJws.test(voucher)) throw invalid()
  if (isMember) {
    response.setHeader('Access-Control-Allow-Origin', request.headers.origin ?? '')
    response.setHeader('Access-Control-Allow-Credentials', 'true')
  }
  response.setHeader('Set-Cookie', voucherCookie(voucher))
  response.statusCode = 204
  response.end()
}
