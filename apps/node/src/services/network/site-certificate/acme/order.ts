/**
 * Orders a certificate (RFC 8555, section 7.1).
 *
 * 1. Find the account by its key, or create it.
 * 2. Create the order, and publish a challenge for each name that is not authorized yet.
 * 3. Wait for the validation, send the CSR, and download the chain.
 *
 * The library's own polling and retries cannot be aborted, so they are not used.
 */

import { Agent } from 'node:https'
import { setTimeout as sleep } from 'node:timers/promises'
import type { AcmeConfig } from '@holdfast/api/contract/certificate'
import { TextError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import type { Text } from '@holdfast/api/contract/text-fields'
import type { Client, Order } from 'acme-client'
import { backoffMs } from '../../../../platform/jobs/backoff.ts'
import { loadX509 } from '../../../../trust/ca.ts'
import { quote } from '../../../../trust/certificate-problem.ts'
import { tlsClientOptions } from '../../../../trust/tls-client.ts'
import type { Challenge } from './responder.ts'
import { RetryLater, retryAfterMs } from './retry-after.ts'

const orderLimits = {
  requestMs: 30_000,
  responseBytes: 256 * 1024,
  firstPollMs: 250,
  maxPollMs: 5000,
  /** A longer Retry-After between polls is shortened, so that the order is checked again before its deadline. */
  maxPollRetryAfterMs: 60_000,
}

interface OrderOptions {
  config: AcmeConfig
  accountKey: string
  hmacKey: string | null
  csr: string
  /** Resolves when the nodes answer the challenges. */
  publish(challenges: Challenge[]): Promise<void>
  /** A TimeoutError as its reason is the order's deadline. */
  signal: AbortSignal
}

interface Session {
  client: Client
  signal: AbortSignal
  /** Of the latest response; 0 if it had none. */
  retryAfterMs: number
}

/** The library has 1 HTTP client per process, so orders must not overlap. @returns the chain, PEM */
export async function orderCertificate(options: OrderOptions): Promise<string> {
  try {
    return await runOrder(await openSession(options), options)
  } catch (cause) {
    if (options.signal.reason?.name !== 'TimeoutError') throw cause
    throw new TextError(msg`The ACME server did not complete the order in time.`, { cause })
  }
}

async function runOrder(session: Session, options: OrderOptions): Promise<string> {
  const { config, csr } = options
  const { client } = session
  const contact = config.email && { contact: [`mailto:${config.email}`] }
  // The library would turn a second creation into an empty update, which servers may reject.
  await client.createAccount({ onlyReturnExisting: true, ...contact }).catch((error) => {
    if (error instanceof RetryLater) throw error
    return client.createAccount({ termsOfServiceAgreed: true, ...contact })
  })
  let order = await client.createOrder({ identifiers: config.names.map((value) => ({ type: 'dns', value })) })
  if (order.authorizations.length > config.names.length)
    throw new TextError(msg`The ACME server demands too many authorizations.`)
  const pending = (await client.getAuthorizations(order))
    .filter(({ status }) => status !== 'valid')
    .map(({ identifier: { value: name }, challenges }) => {
      const challenge = challenges.find(({ type }) => type === config.challenge)
      if (challenge === undefined)
        throw new TextError(msg`The ACME server does not offer ${config.challenge} for ${name}.`)
      return { name, challenge }
    })
  const answers = pending.map(async ({ name, challenge }) => ({
    name,
    token: challenge.token,
    keyAuthorization: await client.getChallengeKeyAuthorization(challenge),
  }))
  await options.publish(await Promise.all(answers))
  for (const { challenge } of pending) await client.completeChallenge(challenge)
  order = await waitFor('ready', session, order)
  order = await waitFor('valid', session, await client.finalizeOrder(order, csr))
  return await client.getCertificate(order)
}

async function openSession({ config, accountKey, hmacKey, signal }: OrderOptions): Promise<Session> {
  // The library imports @peculiar/x509, which needs its polyfill first.
  await loadX509()
  const { axios, Client } = (await import('acme-client')).default
  const { directoryUrl, ca, eabKeyId: kid } = config
  Object.assign(axios.defaults, {
    httpsAgent: new Agent(tlsClientOptions({ ca })),
    proxy: false,
    maxRedirects: 0,
    timeout: orderLimits.requestMs,
    maxContentLength: orderLimits.responseBytes,
    signal,
  })
  const { request, response } = axios.interceptors
  request.clear()
  response.clear()
  request.use((sent) => {
    if (!sent.url?.startsWith('https://'))
      throw new TextError(msg`The ACME server refers to a URL without HTTPS.`)
    return sent
  })
  response.use(null, ({ code = '', message }: NodeJS.ErrnoException) => {
    if (/SELF_SIGNED|UNABLE_TO_/.test(code))
      throw new TextError(
        msg`The ACME server’s certificate is from an unknown CA. Provide that CA’s certificate.`,
      )
    throw new TextError(msg`The request to the ACME server failed: ${message || code}`)
  })
  const client = new Client({
    directoryUrl,
    accountKey,
    ...(kid && hmacKey && { externalAccountBinding: { kid, hmacKey } }),
  })
  const session = { client, signal, retryAfterMs: 0 }
  response.use((answer) => {
    const waitMs = retryAfterMs(answer.headers)
    session.retryAfterMs = waitMs
    if (waitMs === 0 || (answer.status !== 429 && answer.status !== 503)) return answer
    const reason = quote(String(answer.data?.detail ?? `HTTP ${answer.status}`))
    throw new RetryLater(msg`The ACME server asks to wait ${Math.ceil(waitMs / 1000)} s: ${reason}`, waitMs)
  })
  return session
}

/** Polls until the deadline, at the pace that the server asks for (section 7.4). */
async function waitFor(status: 'ready' | 'valid', session: Session, first: Order): Promise<Order> {
  const { client, signal } = session
  const { firstPollMs, maxPollMs, maxPollRetryAfterMs } = orderLimits
  let order = first
  for (let poll = 0; order.status !== status; poll++) {
    if (order.status === 'invalid') throw new TextError(await failureOf(client, order))
    const ownMs = backoffMs({ firstMs: firstPollMs, maxMs: maxPollMs }, poll + 1)
    await sleep(Math.max(ownMs, Math.min(session.retryAfterMs, maxPollRetryAfterMs)), undefined, { signal })
    order = await client.getOrder(order).catch((error) => {
      // Abandoning the order would have the CA issue a second certificate.
      if (error instanceof RetryLater && error.waitMs <= maxPollRetryAfterMs) return order
      throw error
    })
  }
  return order
}

async function failureOf(client: Client, order: Order): Promise<Text> {
  const detailOf = (problem?: { detail?: string }) => problem?.detail
  for (const { identifier, challenges } of await client.getAuthorizations(order))
    for (const { error } of challenges)
      if (error)
        return `The ACME server could not validate ${identifier.value}: ${detailOf(error) ?? 'unknown'}`
  return detailOf(order.error) ?? msg`The ACME server did not complete the order, which is ${order.status}.`
}
