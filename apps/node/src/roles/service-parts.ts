import type { Service } from '../config/config.ts'
import type { Part } from '../data/part.ts'

/** The parts of each service that can be in a process of its own. */
const partsOf = {
  discovery: ['discovery'],
  auth: ['auth', 'duties'],
  identity: ['people', 'tokens'],
  messaging: ['messages'],
  channels: ['channels'],
  files: ['files'],
  presence: ['presence'],
  audit: ['audit'],
  devices: ['devices'],
} as const satisfies { [Name in Service]?: readonly string[] }

type Name = keyof typeof partsOf
type ServicePart = { readonly [Key in (typeof partsOf)[Name][number]]: Part }
const names = Object.keys(partsOf) as Name[]

/** The parts of these services. */
export const partsFor = (services: readonly Service[], part: ServicePart): Part[] =>
  names.flatMap((name) => (services.includes(name) ? partsOf[name].map((key) => part[key]) : []))

/** A list without the parts of services that are not among these. */
export function partsWith(
  services: readonly Service[],
  part: ServicePart,
  list: readonly Part[],
): readonly Part[] {
  // Who is there is known wherever connections end: pages subscribe to it, and edge nodes tell of it.
  const others = names.filter((name) => !services.includes(name) && name !== 'presence')
  const left = new Set(partsFor(others, part))
  // A grant is carried out where it is used, and may be about a person.
  left.delete(part.people)
  return list.filter((each) => !left.has(each))
}

/** The areas of the API that are answered by services other than these, each with its service. */
export function areasOfOthers(services: readonly Service[], part: ServicePart): [string, Service][] {
  const others = names.filter((name) => !services.includes(name))
  const areas = others.flatMap((name) =>
    partsFor([name], part).flatMap(({ api = {} }) =>
      Object.keys(api).map((area): [string, Service] => [area, name]),
    ),
  )
  return services.includes('ui') ? areas : [...areas, ['ui', 'ui']]
}
