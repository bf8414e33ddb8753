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

/** A cluster that elects its leader, or adds another node, refuses; the request is repeated for this long. */
const patienceTries = 90
const patienceMs = 1000
/** Without a quorum, each refusal takes seconds. Callers must get its cause before their own timeout. */
const retryLimitMs = 3 * 60_000

export type Candidate = Omit<ClusterAdmit, 'secret'>
/** Private keys that this node has made for its certificates, PEM. */
interface OwnKeys {
  key: string
  webKey: string
}

/**
 * Has the node of this folder, which is not set up, admitted by the cluster of the code, and stores its membership; it takes
 * part when it starts the next time.
 * @throws as `requestAdmission`
 */
export async function enterCluster(
  folder: DataFolder,
  code: string,
  own: Omit<Candidate, 'nodeId' | 'publicKey' | 'webKey'>,
  { nowMs, onWait, signal }: { nowMs: number; onWait?: (reason: string) => void; signal?: AbortSignal },
): Promise<Admission> {
  const { nodeId } = folder.identity
  // If this process ends before it is a member, the next one may come with another key.
  const [between, web] = [createKeyPair(), createKeyPair()]
  const admission = await requestAdmission(
    code,
    { ...own, nodeId, publicKey: publicKeyText(between.publicKey), webKey: publicKeyText(web.publicKey) },
    onWait,
    signal,
  )
  // The folder may be closed by now.
  signal?.throwIfAborted()
  await takePlace(folder, admission, { ...own, key: between.privateKey, webKey: web.privateKey, nowMs })
  return admission
}

/**
 * Asks the members that the code names, one after the other, until one answers.
 * @param onWait told why the answer takes longer, once for each reason
 * @throws HoldfastError `wrong-code` and what else a member refuses; UnreachableError when none can be reached
 */
export async function requestAdmission(
  code: string,
  candidate: Candidate,
  onWait: (reason: string) => void = () => {},
  signal?: AbortSignal,
): Promise<Admission> {
  const join = decodeJoinCode(code)
  return await askToJoin(join, ({ cluster }) =>
    patiently(
      () => cluster.admit.mutate({ ...candidate, secret: join.secret }, signal && { signal }),
      onWait,
    ),
  )
}

async function patiently<T>(ask: () => Promise<T>, onWait: (reason: string) => void): Promise<T> {
  let told: string | null = null
  const deadline = performance.now() + retryLimitMs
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

/**
 * Makes the node of this folder a member, to be started: keys, place in the cluster, name. Its own empty state is
 * replaced by a member's at the start.
 */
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
  // The last step, and atomic: from here on the node is a member. If it stops before, it asks again with the same code.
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
