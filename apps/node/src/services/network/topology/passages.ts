import { isIP } from 'node:net'
import { type NodeKind, needs, type Passage, type PortName } from '@holdfast/api/contract/topology'

/** A node as a firewall sees it. */
export interface Reached {
  id: string
  name: string
  kind: NodeKind
  /** Where the others reach it, or where its line comes from: host name or address; empty: not known. */
  address: string
  /** All addresses of its machine, as far as it has told. */
  addresses: readonly string[]
  /** Where it has tried the others, by their ids. */
  hosts: ReadonlyMap<string, string>
  ports: Readonly<Record<PortName, number | null>>
}

type Place = Passage['to'][number]

/** Of a name it is not known; most have an address of IPv4. */
const isIpv6 = (address: string): boolean => address.includes(':')

/** Edge nodes tell these, and an administrator copies them into a firewall. */
const isHost = (text: string): boolean => isIP(text) !== 0 || /^[\w.-]+$/.test(text)

/** What a firewall between the nodes has to let through, gathered so that few rules say it. Each passage is of one family of addresses. */
export function passagesOf(nodes: readonly Reached[]): Passage[] {
  const members = nodes.filter(({ kind }) => kind === 'member')
  const ofEach = nodes.flatMap((from) => {
    const wanted = needs.filter((need) => need.from === from.kind && need.to === 'member')
    const ways = members.flatMap((to) => {
      const way = wayOf(from, to)
      const ports = wanted.flatMap(({ port }) => to.ports[port] ?? [])
      return way === null || ports.length === 0 ? [] : [{ ...way, ports }]
    })
    return gathered(ways, (way) => [way.from, way.ports]).map(([{ from: place, ports }, all]) => ({
      from: place,
      ports,
      to: all.map(({ to }) => to),
    }))
  })
  return (
    gathered(ofEach, ({ to, ports }) => [to, ports])
      .map(([{ to, ports }, all]) => ({ from: all.map(({ from }) => from), to, ports }))
      // Each member stands among those that it reaches, so that one rule is enough for all of them.
      .filter(({ from, to }) => from.some((one) => to.some(({ address }) => address !== one.address)))
  )
}

function gathered<T>(all: readonly T[], by: (each: T) => unknown): [first: T, all: T[]][] {
  const groups = Map.groupBy(all, (each) => JSON.stringify(by(each)))
  return [...groups.values()].map((group) => [group[0] as T, group])
}

/** From which address one node comes to which of another; both are of one family. Null: no such two are known. */
function wayOf(from: Reached, to: Reached): { from: Place; to: Place } | null {
  const host = [from.hosts.get(to.id) ?? '', to.address].find(isHost)
  const own = [from.address, ...from.addresses].filter(isHost)
  const [seen] = own
  if (seen === undefined || host === undefined) return null
  const way = (source: string, target: string) => ({
    from: { name: from.name, address: source },
    to: { name: to.name, address: target },
  })
  // By a name it comes as it was seen.
  const isSix = isIpv6(isIP(host) === 0 ? seen : host)
  const source = own.find((address) => isIpv6(address) === isSix)
  const target = [host, ...to.addresses].find((address) => isIpv6(address) === isSix)
  if (source !== undefined && target !== undefined) return way(source, target)
  const other = to.addresses.find((address) => isIpv6(address) === isIpv6(seen))
  return other === undefined ? null : way(seen, other)
}

/** Letters of a comment: nftables takes 128 bytes, and a letter has four at most. */
const commentLength = 31

const commentOf = ({ from, to }: Passage): string => {
  const names = (destinations: Place[]) => destinations.map(({ name }) => name).join(', ')
  const text = `${names(from)} to ${names(to)}`
  return text.length <= commentLength ? text : `${text.slice(0, commentLength - 1)}…`
}

const oneOf = (values: readonly (string | number)[]): string => {
  const all = [...new Set(values)]
  return all.length === 1 ? String(all[0]) : `{ ${all.join(', ')} }`
}

/** A name may be a word of nftables, such as `log`. */
const addressesOf = (destinations: readonly Place[]): string[] =>
  destinations.map(({ address }) => (isIP(address) === 0 ? `"${address}"` : address))

/** Lines for the chain `forward` of nftables, which may drop everything else. */
export function nftablesOf(passages: readonly Passage[]): string[] {
  const rules = passages.map((passage) => {
    const [from, to] = [addressesOf(passage.from), addressesOf(passage.to)]
    const family = [...from, ...to].some(isIpv6) ? 'ip6' : 'ip'
    return `${family} saddr ${oneOf(from)} ${family} daddr ${oneOf(to)} tcp dport ${oneOf(passage.ports)} accept comment "${commentOf(passage)}"`
  })
  return rules.length === 0 ? [] : ['ct state established,related accept', ...rules]
}
