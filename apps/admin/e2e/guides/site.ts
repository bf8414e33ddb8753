/** The facility that the administrator's guide sets up and the other guides use. */
import { type Page, request } from '@playwright/test'
import { type Credentials, mutate } from '../calls.ts'
import type { TestNode } from '../node.ts'

export const leader = { name: 'ana', displayName: 'Ana Keller', password: 'copper basin violet ladder' }
export const member = { name: 'ben', displayName: 'Ben Dahl', password: 'a lantern under nine waves' }
/** They are added through the API, and have no browser. */
export const colleagues = [
  { name: 'carla', displayName: 'Carla Mendes', password: leader.password },
  { name: 'deniz', displayName: 'Deniz Aydın', password: leader.password },
  { name: 'emil', displayName: 'Emil Novák', password: leader.password },
] as const
export const channel = 'engineering'
export const role = 'Duty engineer'

export interface Site {
  node: TestNode
  ownerPage: Page
  leaderPage: Page
  memberPage: Page
  /** The passwords that the administrator was shown, by login name. */
  firstPasswords: Map<string, string>
  /** The address that the administrator entered in the equipment. */
  webhook: string
}

/** Reports a fault as the site's equipment. */
export async function report(site: Site, text: string, key?: string): Promise<void> {
  const url = new URL(site.webhook)
  if (key !== undefined) url.searchParams.set('key', key)
  const answer = await site.ownerPage.request.post(url.href, {
    data: text,
    headers: { 'content-type': 'text/plain' },
  })
  if (!answer.ok()) throw new Error(`The webhook answered ${answer.status()}: ${await answer.text()}`)
}

/** Calls a mutation as someone who has no browser in the story. */
export async function asColleague(
  site: Site,
  person: Credentials,
  procedure: string,
  input: object,
): Promise<void> {
  await using calls = await request.newContext({ ignoreHTTPSErrors: true })
  await mutate(calls, site.node, 'auth.login', { name: person.name, password: person.password, cookie: true })
  await mutate(calls, site.node, procedure, input)
}
