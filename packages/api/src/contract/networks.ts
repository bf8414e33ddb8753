import * as z from 'zod'

const forms = [z.ipv4(), z.ipv6(), z.cidrv4(), z.cidrv6()]

/** An address, or a network as `10.0.0.0/8`. */
export const networkSchema = z.string().refine((text) => forms.some((form) => form.safeParse(text).success), {
  error: 'must be an address, or a network such as 10.0.0.0/8',
})

/** The address family, followed by the bits of the network prefix. */
function prefixOf(network: string): string {
  const [address = '', length = '128'] = network.replace(/%.*/, '').split('/')
  const bits = (groups: string[], radix: number, width: number) =>
    groups
      .map((group) => Number.parseInt(group, radix).toString(2).padStart(width, '0'))
      .join('')
      .slice(0, Number(length))
  if (!address.includes(':')) return `4${bits(address.split('.'), 10, 8)}`
  const [head = [], tail = []] = address.split('::').map((half) => half.split(':').filter(Boolean))
  const zeros = Array.from({ length: 8 - head.length - tail.length }, () => '0')
  return `6${bits([...head, ...zeros, ...tail], 16, 16)}`
}

/** Whether 2 addresses or networks have an address in common. */
export function overlaps(left: string, right: string): boolean {
  const [a, b] = [prefixOf(left), prefixOf(right)]
  return a.startsWith(b) || b.startsWith(a)
}
