/** The new node's side of joining: asks a member to be admitted, and stores its membership. */

import { rmSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Admission, ClusterAdmit } from '@holdfast/api/contract/cluster'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { DataFolder } from '../../data/data-folder.ts'
import { ownNames } from '../../data/own-names.ts'
import { createKeyPair } from '../../trust/ca.ts'
import { publicKeyText } from '../../trust/certificates.ts'
import { adoptTrust } from '../../trust/files.ts'
import { adoptInterconnect } from '../../trust/interconnect.ts'
import { grantSchema } from '../key-rotation/interconnect-grant.ts'
import { askToJoin } from './ask-facility.ts'
import { decodeJoinCode } from './join-code.ts'

/** A cluster refuses admission during an election, or while it adds another node. The request is retried this often. */
const patienceTries = 90
const patienceMs = 1000
/** Without a quorum, each refusal takes seconds. Callers must get its cause before their own timeout. */
const retryLimitMs = 3 * 60_000

export type Candidate = Omit<ClusterAdmit, 'secret'>
/** The private keys that this node generated for its certificates, PEM. */
interface OwnKeys {
  key: string
  webKey: string
}

interface EnterOptions {
  nowMs: number
  onWait?: (reason: string) => void
  signal?: AbortSignal
  retryMs?: number
}

/**
 * Asks the cluster that issued the code to admit this folder's node, which is not set up, and stores its membership. The node
 * participates from its next start.
 * @throws like `requestAdmission`
 */
export async function enterCluster(
  folder: DataFolder,
  code: string,
  own: Omit<Candidate, 'nodeId' | 'publicKey' | 'webKey'>,
  { nowMs, onWait, signal, retryMs }: EnterOptions,
): Promise<Admission> {
  const { nodeId } = folder.identity
  // The keys are not stored yet: after a crash, the cluster accepts a retry with different keys.
  const [between, web] = [createKeyPair(), createKeyPair()]
  const admission = await requestAdmission(
    code,
    { ...own, nodeId, publicKey: publicKeyText(between.publicKey), webKey: publicKeyText(web.publicKey) },
    onWait,
    signal,
    retryMs,
  )
  // The folder may be closed by now.
  signal?.throwIfAborted()
  await takePlace(folder, admission, { ...own, key: between.privateKey, webKey: web.privateKey, nowMs })
  return admission
}

/**
 * Tries the members listed in the code in order, until one responds.
 * @param onWait called once for each distinct reason for a delay
 * @throws HoldfastError `wrong-code` or another refusal by the member; UnreachableError if no member is reachable
 */
export async function requestAdmission(
  code: string,
  candidate: Candidate,
  onWait: (reason: string) => void = () => {},
  signal?: AbortSignal,
  retryMs = retryLimitMs,
): Promise<Admission> {
  const join = decodeJoinCode(code)
  return await askToJoin(join, ({ cluster }) =>
    patiently(
      () => cluster.admit.mutate({ ...candidate, secret: join.secret }, signal && { signal }),
      onWait,
      retryMs,
    ),
  )
}

async function patiently<T>(
  ask: () => Promise<T>,
  onWait: (reason: string) => void,
  retryMs: number,
): Promise<T> {
  let told: string | null = null
  const deadline = performance.now() + retryMs
  for (let tries = 1; ; tries += 1) {
    try {
      return await ask()
    } catch (error) {
      const later = error instanceof HoldfastError && (error.code === 'no-quorum' || error.code === 'busy')
      if (!later || tries === patienceTries || performance.now() > deadline) throw error
      if (error.message !== told) onWait(error.message)
      told = error.message
      await sleep(patienceMs)
    }
  }
}

/** Stores the node's keys, membership and name. At its next start, its empty state is replaced by a snapshot from another member. */
async function takePlace(
  folder: DataFolder,
  admission: Admission,
  own: { nodeName: string; address: string; nowMs: number } & OwnKeys,
): Promise<void> {
  const { nodeName, address, key, webKey, nowMs } = own
  const { hostnames, ipAddresses } = ownNames([address])
  const names = { hostnames, ipAddresses, nowMs }
  rmSync(folder.etcdFolder, { recursive: true, force: true })
  const { issued: web, ...authority } = admission.authority
  const certificate = web ? { certificate: web, key: webKey } : null
  await adoptTrust(folder.path, { authority, issued: certificate }, { ...names, nodeName })
  const { issued, ...between } = grantSchema.parse(admission.interconnect)
  await adoptInterconnect(folder.path, between, {
    ...names,
    nodeName: folder.identity.nodeId,
    key,
    issued,
  })
  // This last step is atomic: once it commits, the node is a member. After an earlier crash, the node retries with the same code.
  folder.nodeDb.transaction(() => {
    folder.saveIdentity({ ...folder.identity, nodeName, facility: admission.facility })
    folder.membership.write({
      generation: admission.generation,
      address,
      initialCluster: admission.initialCluster,
      initialState: 'existing',
      forceNew: false,
      peers: admission.peers,
      fencedBecause: null,
      joinedAt: nowMs,
    })
  })()
}
