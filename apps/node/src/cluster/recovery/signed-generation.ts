/**
 * A cluster that is recovered without some of its nodes starts a new timeline, whose id every client stores with its positions. The
 * survivor signs that id, so that an abandoned node can trust it when a client presents it. Abandoned nodes may have a quorum among
 * themselves; this stops them from accepting messages that would be lost, even if they cannot reach the survivor.
 */
import { createPrivateKey, sign, verify, X509Certificate } from 'node:crypto'
import type { Authority } from '../../data/authority.ts'
import type { PeerLinks } from '../../peer/peer-links.ts'
import type { LaterGeneration } from './later-generation.ts'

/** GENERATION.SIGNATURE, the signature in base64url: at most `limits.branchLength` characters. */
const form = /^(\d+-[0-9a-f]+)\.([\w-]{86})$/
const encoding = 'ieee-p1363'
/** The message kind on the peer link. */
const kind = 'recovery'
/** The prefix provides domain separation: the signature is not valid for any other use of the key. */
const signed = (generation: string) => Buffer.from(`holdfast generation ${generation}`)

export interface NodeCertificate {
  id: string
  certificate: string
}

/** Listens for proofs that other members forward. Returns the function that accepts a proof from a client, and forwards it if it is new. */
export function hearProofs(
  {
    links,
    generations,
  }: { links: Pick<PeerLinks, 'on' | 'send'>; generations: Pick<LaterGeneration, 'heard'> },
  { db }: Pick<Authority, 'db'>,
): (timeline: string) => void {
  const nodes = () => db.prepare('SELECT id, certificate FROM node').all() as NodeCertificate[]
  const isNews = (timeline: string) => {
    const proof = provenGeneration(timeline, nodes)
    return proof !== null && generations.heard(proof.generation, proof.nodeId)
  }
  links.on(kind, (timeline) => void (typeof timeline === 'string' && isNews(timeline)))
  return (timeline) => {
    if (isNews(timeline)) links.send(kind, timeline)
  }
}

/** @param key the private key of this node's registered certificate, PEM */
export function signGeneration(generation: string, key: string): string {
  const signature = sign('sha256', signed(generation), {
    key: createPrivateKey(key),
    dsaEncoding: encoding,
  })
  return `${generation}.${signature.toString('base64url')}`
}

/** The generation that a timeline id proves, and the node that signed it. Null if the id has no valid signature. */
export function provenGeneration(
  timeline: string,
  nodes: () => readonly NodeCertificate[],
): { generation: string; nodeId: string } | null {
  const [, generation, signature] = form.exec(timeline) ?? []
  if (generation === undefined || signature === undefined) return null
  for (const { id, certificate } of nodes()) {
    const key = new X509Certificate(certificate).publicKey
    const bytes = Buffer.from(signature, 'base64url')
    if (verify('sha256', signed(generation), { key, dsaEncoding: encoding }, bytes))
      return { generation, nodeId: id }
  }
  return null
}
