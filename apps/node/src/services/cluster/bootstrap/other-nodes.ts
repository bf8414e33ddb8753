/** The requests of an empty node to the other `clusterNodes`, whose CA it does not know yet. */
import { type Api, createApi } from '@holdfast/api/client/api'
import { createNodeFetch, fetchUntrustedCa } from '@holdfast/api/client/node'
import type { ClusterRequest, RequestedInvitation } from '@holdfast/api/contract/cluster'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { decodeJoinCode } from '../../../cluster/join/join-code.ts'
import { keyProof } from '../../../cluster/join/join-key.ts'
import { fingerprint } from '../../../trust/certificates.ts'
import { secretsEqual } from '../../../trust/tokens.ts'
import type { OtherNode } from './next-step.ts'

const connectMs = 2000

/** The certificate must name the host, because stale DNS can lead to another pod, even to this one. */
async function ask<Answer>(
  url: string,
  request: (api: Api, caFingerprint: string) => Promise<Answer>,
): Promise<Answer> {
  const ca = await fetchUntrustedCa(url, { connectMs })
  using fetch = createNodeFetch({ ca, connectMs })
  return await request(createApi({ urls: [url], fetch }), fingerprint(ca).hex)
}

export async function surveyNode(url: string, signal: AbortSignal): Promise<OtherNode> {
  try {
    const { facility } = await ask(url, (api) => api.setup.state.query(undefined, { signal }))
    return { url, state: facility === null ? 'empty' : 'facility' }
  } catch (error) {
    return { url, state: 'unreachable', problem: (error as Error).message }
  }
}

/** Asks the nodes in turn. @throws the first node's refusal */
export async function requestInvitation(
  { urls, joinKey }: { urls: readonly string[]; joinKey: string },
  node: Omit<ClusterRequest, 'proof'>,
  signal: AbortSignal,
): Promise<RequestedInvitation> {
  let refusal: Error | undefined
  for (const url of urls) {
    try {
      return await ask(url, async (api, caFingerprint) => {
        const proof = keyProof(joinKey, 'request', caFingerprint)
        const answer = await api.cluster.requestInvitation.mutate({ ...node, proof }, { signal })
        const hasKey = secretsEqual(answer.proof, keyProof(joinKey, 'answer', caFingerprint))
        if (hasKey && decodeJoinCode(answer.code).caFingerprint === caFingerprint) return answer
        throw new HoldfastError('wrong-code', 'The node does not have the join key.')
      })
    } catch (cause) {
      const isReadOnly = cause instanceof HoldfastError && cause.code === 'no-quorum'
      const why = isReadOnly ? 'Its cluster has no quorum.' : (cause as Error).message
      refusal ??= new Error(`${url} has not invited this node: ${why}`, { cause })
    }
  }
  throw refusal
}
