/** The facility's domain: its form, the names in it, and what a facility's name suggests. */
import * as z from 'zod'

/** Letters that Unicode does not take apart into a plain one and its marks. */
const plainLetters: Readonly<Record<string, string>> = {
  ...{ æ: 'ae', œ: 'oe', ø: 'o', ß: 'ss', þ: 'th', ð: 'd', đ: 'd', ħ: 'h', ı: 'i', ł: 'l', ŋ: 'n', ŧ: 't' },
}

/** A name has 253 characters (RFC 1035, section 2.3.4); those of the nodes stand before the domain. */
const domainCharacters = 180
const labelCharacters = 63
/** Reserved for networks of one's own (ICANN, 2024), so that no site on the internet ever has such a name. */
const privateSuffix = 'internal'

/** The name as DNS has it (RFC 5891), by the rules of browsers; null when it is none. */
function ascii(name: string): string | null {
  if (/[\s/:@?#\\%[\]]/.test(name)) return null
  try {
    const { hostname } = new URL(`https://${name}`)
    return /^[a-z0-9.-]+$/.test(hostname) ? hostname.replace(/\.$/, '') : null
  } catch {
    return null
  }
}

const labelPattern = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/

/** A host name in lower case and ASCII; null for anything else, including an IP address. */
export function asciiHostName(name: string): string | null {
  const host = ascii(name)
  const isName = host?.split('.').every((label) => labelPattern.test(label)) && !/^[\d.]+$/.test(host)
  return isName ? host : null
}

/** Why a name cannot be a facility's domain; null: it can. */
function domainFault(domain: string): string | null {
  // Browsers keep passkeys for a name below one that is everybody's (publicsuffix.org).
  if (domain === privateSuffix || domain === 'home.arpa')
    return `add your own name in front, such as kaldvik.${domain}`
  const labels = domain.split('.')
  const isName = labels.length > 1 && labels.every((label) => labelPattern.test(label))
  if (!isName || domain.length > domainCharacters) return 'must be a domain such as kaldvik.internal'
  if (/^\d+$/.test(labels.at(-1) ?? '')) return 'must be a domain, not an IP address'
  if (labels.at(-1) === 'local' || labels.at(-1) === 'localhost')
    return 'names in .local and .localhost are not resolved by DNS: use .internal'
  return null
}

/** A domain name in lower case and ASCII, below one that is everybody's. */
export const domainSchema = z
  .string()
  .trim()
  .min(1)
  .max(domainCharacters)
  .transform((text) => ascii(text) ?? text)
  .superRefine((domain, context) => {
    const fault = domainFault(domain)
    if (fault !== null) context.addIssue({ code: 'custom', message: fault })
  })

/** Names, addresses and networks on the internet that a facility may have for itself. */
const maxPublicNames = 32
/** A larger network belongs to many. */
const isSmall = (network: string) => Number(network.split('/')[1]) >= (network.includes(':') ? 32 : 8)

/** What else the CA may issue for: a host name with all names below it, an address, or a network such as 192.0.2.0/24. */
export const publicNamesSchema = z
  .array(
    z.union([z.ipv4(), z.ipv6(), z.union([z.cidrv4(), z.cidrv6()]).refine(isSmall), domainSchema], {
      error: 'must be host names, IP addresses, or networks such as 192.0.2.0/24',
    }),
  )
  .max(maxPublicNames)

/** Whether people may ask for it. The settings of a node can name others, such as that of a container, which is one word. */
export const isPublicName = (name: string): boolean => publicNamesSchema.safeParse([name]).success

/** What a name of people is in DNS; `other` when nothing of it can be. */
function labelOf(name: string, other: string): string {
  const plain = name
    .toLowerCase()
    .replaceAll(/\p{L}/gu, (letter) => plainLetters[letter] ?? letter)
    .normalize('NFKD')
    // Marks of Latin letters only: elsewhere they tell words apart.
    .replaceAll(/(?<=[a-z])\p{M}+/gu, '')
    .normalize('NFC')
    .replaceAll(/['’]/g, '')
    .replaceAll(/[^\p{L}\p{M}\p{N}]+/gu, '-')
  for (let length = Math.min(plain.length, labelCharacters); length > 0; length -= 1) {
    const label = ascii(`${plain.slice(0, length).replaceAll(/^-+|-+$/g, '')}.${privateSuffix}`)?.split(
      '.',
    )[0]
    if (label !== undefined && labelPattern.test(label)) return label
  }
  return other
}

/** The domain that a new facility gets when nobody chooses one. */
export const domainFor = (facility: string): string => `${labelOf(facility, 'holdfast')}.${privateSuffix}`

/**
 * The name by which a browser shows that it trusts the facility's CA: any node answers, and never with a certificate that the CA
 * before vouches for.
 */
export const checkHost = (domain: string): string => `trust.${domain}`

/** The name of a node in its facility's domain. */
export const hostOf = (nodeName: string, domain: string): string => `${labelOf(nodeName, 'node')}.${domain}`
