/** What the specs of the message pages share: people with browsers of their own, and a channel that they are in. */

import type { Client, SendOptions } from '@holdfast/api/client'
import { login } from '@holdfast/api/client/login'
import { connectNode, createNodeFetch } from '@holdfast/api/client/node'
import { uploadStack } from '@holdfast/api/client/node-files'
import { upload } from '@holdfast/api/client/upload'
import { type Locator, type Page, request } from '@playwright/test'
import { blankImage } from '../../node/test/sample-images.ts'
import { addPerson, asOwner, type Credentials, signIn } from './calls.ts'
import type { Contexts } from './contexts.ts'
import { expect } from './fixtures.ts'
import type { TestNode } from './node.ts'

export interface Talker extends Credentials {
  id: string
  displayName: string
  page: Page
}

/** A new member with their own browser, signed in. */
export async function addTalker(contexts: Contexts, node: TestNode, displayName: string): Promise<Talker> {
  const person = await addPerson(node, { displayName })
  const context = await contexts.open()
  await signIn(context, node, person)
  return { ...person, displayName, page: await context.newPage() }
}

/** A PNG of 1200 × 800 px. */
export const sampleImage = blankImage()

let made = 0

/** A new channel with a name that no other spec uses. */
export async function addChannel(
  node: TestNode,
  channel: { kind?: 'group' | 'open' | 'announcement'; topic?: string; members: string[] },
): Promise<{ id: string; name: string }> {
  made += 1
  const name = `talk-${process.pid}-${made}`
  const { id } = await asOwner(node, (call) =>
    call<{ id: string }>('channels.create', { name, kind: 'group', ...channel }),
  )
  return { id, name }
}

/** Opens a channel and waits until it can be written in. */
export async function openChannel(page: Page, node: TestNode, channel: { id: string; name: string }) {
  await page.goto(`${node.url}/messages?id=${channel.id}`)
  await expect(page.getByRole('textbox', { name: `Message ${channel.name}` })).toBeVisible()
}

/** Writes a message and waits until the node has stored it. */
export async function write(page: Page, title: string, text: string): Promise<void> {
  const box = page.getByRole('textbox', { name: `Message ${title}` })
  await box.fill(text)
  await box.press('Enter')
  await expect(page.locator('article', { hasText: text })).toBeVisible()
}

export const message = (page: Page, text: string | RegExp) => page.locator('article', { hasText: text })

/** Presses a button of a message's toolbar. The focus keeps the toolbar, also if a banner moves the message from under the pointer. */
export async function pressTool(target: Locator, name: string): Promise<void> {
  await target.focus()
  await target.getByRole('button', { name, exact: true }).first().click()
}

/** Chooses an item of a message's "More actions" menu. */
export async function chooseAction(target: Locator, name: string): Promise<void> {
  await pressTool(target, 'More actions')
  await target.page().getByRole('menuitem', { name, exact: true }).click()
}

/** Chooses an item of the composer's Alarm control. */
export async function chooseAlarm(page: Page, name: string, option?: string): Promise<void> {
  await page.getByRole('button', { name: /^Alarm(: |$)|^Add a file or alarm$/ }).click()
  await page.getByRole('menuitemradio', { name: new RegExp(`^${name}`) }).click()
  if (option === undefined) return
  await page.getByRole('button', { name: 'Options', exact: true }).click()
  await page.getByRole('checkbox', { name: option }).check()
}

/** Chooses an item of the account menu. */
export async function chooseAccountItem(page: Page, name: string): Promise<void> {
  await page.getByRole('button', { name: /^Account menu for/ }).click()
  await page.getByRole('menuitem', { name }).click()
}

async function accessOf(node: TestNode, person: Credentials) {
  const calls = await request.newContext({ ignoreHTTPSErrors: true })
  const ca = await (await calls.get(`${node.url}/ca.pem`)).text()
  await calls.dispose()
  using fetch = createNodeFetch({ ca })
  const { token } = await login({ urls: [node.url], ...person, fetch })
  return { urls: [node.url], token, ca }
}

/** A client of the SDK, which the caller closes. */
export async function connectAs(node: TestNode, person: Credentials): Promise<Client> {
  return connectNode(await accessOf(node, person))
}

/** @returns the file's ID, for the `files` of a message */
export async function uploadAs(
  node: TestNode,
  person: Credentials,
  { content, ...file }: { content: Buffer; name: string; type: string },
): Promise<string> {
  const access = await accessOf(node, person)
  return upload(content, { ...access, ...file, httpStack: uploadStack(access.ca) })
}

/** Sends many messages as `person` through the SDK, as fast as the node takes them. */
export async function sendAll(
  node: TestNode,
  {
    person,
    channel,
    texts,
    options,
  }: { person: Credentials; channel: string; texts: string[]; options?: SendOptions },
): Promise<void> {
  const client = await connectAs(node, person)
  try {
    await Promise.all(texts.map((text) => client.send(channel, text, options)))
  } finally {
    client.close()
  }
}
