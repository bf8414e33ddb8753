import { createHash, randomBytes } from 'node:crypto'
import { addressSchema } from '@holdfast/api/contract/cluster'
import { HoldfastError } from '@holdfast/api/contract/errors'
import * as z from 'zod'

const secretBytes = 24
/** Each kind of code has its own prefix, so that the kinds cannot be confused. */
const kinds = {
  join: { prefix: 'HF1-', text: 'a join code', where: 'the Nodes page' },
  edge: { prefix: 'HFE1-', text: 'an edge node code', where: 'the invitation' },
  grant: { prefix: 'HFG1-', text: 'a grant code', where: 'the output of holdfast grant create' },
} as const
type CodeKind = keyof typeof kinds

/** Addresses in one code. */
const codeAddresses = 8

const codeSchema = z.object({
  /** Where members are reached over HTTPS: host and port. */
  a: z
    .array(z.tuple([addressSchema, z.int().min(1).max(65_535)]))
    .min(1)
    .max(codeAddresses),
  /** SHA-256 of the facility's CA certificate, base64url. */
  f: z.string().length(43),
  s: z.string().min(16).max(100),
})

/** The contents of a code: the nodes to contact, the CA to trust, and a secret that admits one node or authorizes a granted call. */
export interface FacilityCode {
  members: { address: string; httpsPort: number }[]
  /** SHA-256 of the facility's CA certificate, hex. */
  caFingerprint: string
  secret: string
}

export function newSecret(): string {
  return randomBytes(secretBytes).toString('base64url')
}

/** Only this hash of a secret is stored: SHA-256, hex. */
export function secretHash(secret: string): string {
  return createHash('sha256').update(secret).digest('hex')
}

export const encodeJoinCode = (code: FacilityCode): string => encode('join', code)
export const encodeEdgeCode = (code: FacilityCode): string => encode('edge', code)
export const encodeGrantCode = (code: FacilityCode): string => encode('grant', code)
/** @throws HoldfastError `wrong-code` */
export const decodeJoinCode = (text: string): FacilityCode => decode('join', text)
/** @throws HoldfastError `wrong-code` */
export const decodeEdgeCode = (text: string): FacilityCode => decode('edge', text)
/** @throws HoldfastError `wrong-code` */
export const decodeGrantCode = (text: string): FacilityCode => decode('grant', text)

export const isEdgeCode = (text: string): boolean => text.trimStart().startsWith(kinds.edge.prefix)

function encode(kind: CodeKind, { members, caFingerprint, secret }: FacilityCode): string {
  const value: z.input<typeof codeSchema> = {
    a: members.slice(0, codeAddresses).map(({ address, httpsPort }) => [address, httpsPort]),
    f: Buffer.from(caFingerprint, 'hex').toString('base64url'),
    s: secret,
  }
  return kinds[kind].prefix + Buffer.from(JSON.stringify(value)).toString('base64url')
}

function decode(kind: CodeKind, text: string): FacilityCode {
  const { prefix, text: name, where } = kinds[kind]
  const bare = text.replaceAll(/\s/g, '')
  const wrong = (why: string) =>
    new HoldfastError('wrong-code', `This is not ${name} (${why}); copy all of it from ${where}.`)
  if (!bare.startsWith(prefix)) throw wrong(`it must begin with ${prefix}`)
  let value: unknown
  try {
    value = JSON.parse(Buffer.from(bare.slice(prefix.length), 'base64url').toString())
  } catch {
    throw wrong('part of it is missing')
  }
  const parsed = codeSchema.safeParse(value)
  if (!parsed.success) throw wrong('part of it is missing')
  const { a, f, s } = parsed.data
  return {
    members: a.map(([address, httpsPort]) => ({ address, httpsPort })),
    caFingerprint: Buffer.from(f, 'base64url').toString('hex'),
    secret: s,
  }
}
