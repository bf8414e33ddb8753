/**
 * A cluster that is recovered without some of its nodes begins another branch, whose name every client carries with its places.
 * The survivor signs the name, so that a node that was given up, and may have a majority with others like it, believes the
 * clients: it stops taking messages that would be lost, although no survivor is there to tell it.
 */
import { createPrivateKey, sign, verify, X509Certificate } from 'node:crypto'
import type { Authority } from '../../data/authority.ts'
import type { PeerLinks } from '../../peer/peer-links.ts'
import type { LaterGeneration } from './later-generation.ts'

/** GENERATION.SIGNATURE, the signature in base64url: at most `limits.branchLength` characters. */
const form = /^(\d+-[0-9a-f]+)\.([\w-]{86})$/
const encoding = 'ieee-p1363'
/** Of what members tell each other. */
const kind = 'recovery'
/** So that the signature says nothing else, wherever the key is used. */
const signed = (generation: string) => Buffer.from(`holdfast generation ${generation}`)

export interface NodeCertificate {
  id: string
  certificate: string
}

/** Takes proofs from clients, by what is returned, and from members that a client has shown one. */
export function hearProofs(
  {
    links,
    generations,
  }: { links: Pick<PeerLinks, 'on' | 'send'>; generations: Pick<LaterGeneration, 'heard'> },
  { db }: Pick<Authority, 'db'>,
): (branch: string) => void {
  const nodes = () => db.prepare('SELECT id, certificate FROM node').all() as NodeCertificate[]
  const isNews = (branch: string) => {
    const proof = provenGeneration(branch, nodes)
    return proof !== null && generations.heard(proof.generation, proof.nodeId)
  }
  links.on(kind, (branch) => void (typeof branch === 'string' && isNews(branch)))
  return (branch) => {
    if (isNews(branch)) links.send(kind, branch)
  }
}

/** @param key PEM, of the certificate by which the others know this node */
export function signGeneration(generation: string, key: string): string {
  const signature = sign('sha256', signed(generation), {
    key: createPrivateKey(key),
    dsaEncoding: encoding,
  })
  return `${generation}.${signature.toString('base64url')}`
}

/** The generation that the name of a branch proves, and the node that signed it; null: it proves none. */
export function provenGeneration(
  branch: string,
  nodes: () => readonly NodeCertificate[],
): { generation: string; nodeId: string } | null {
  const [, generation, signature] = form.exec(branch) ?? []
  if (generation === undefined || signature === undefined) return null
  for (const { id, certificate } of nodes()) {
    const key = new X509Certificate(certificate).publicKey
    const bytes = Buffer.from(signature, 'base64url')
    if (verify('sha256', signed(generation), { key, dsaEncoding: encoding }, bytes))
      return { generation, nodeId: id }
  }
  return null
}
