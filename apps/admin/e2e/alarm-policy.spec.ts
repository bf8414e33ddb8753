import type { Page } from '@playwright/test'
import { asOwner, mutate } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { addChannel, addTalker, message, openChannel } from './talk.ts'

const button = (page: Page, name: string) =>
  page.getByRole('dialog').getByRole('button', { name, exact: true })

test('a manager sets escalation steps and a template, and a member raises the alarm', async ({
  contexts,
  node,
}) => {
  const ana = await addTalker(contexts, node, 'Ana Keller')
  const ben = await addTalker(contexts, node, 'Ben Osei')
  const cy = await addTalker(contexts, node, 'Cy Nakamura')
  const channel = await addChannel(node, { members: [ana.id, ben.id] })
  const supervisors = await addChannel(node, { members: [ana.id] })
  await asOwner(node, (call) =>
    call('channels.setMemberRole', { id: channel.id, person: ana.id, role: 'manager' }),
  )
  const { page } = ana
  const dialog = page.getByRole('dialog')
  const ack = { withinMs: 600_000, from: 'all', rollCall: true }
  const flood = { name: 'Flood', text: 'Leave the basement.', priority: 'urgent', ack }
  /** As another manager does meanwhile. */
  const setTemplates = async (templates: object[]) => {
    const input = encodeURIComponent(JSON.stringify({ channel: channel.id }))
    const policy = await page.request.get(`${node.url}/trpc/alarmPolicy.get?input=${input}`)
    const { version } = (await policy.json()).result.data
    await mutate(page.request, node, 'alarmPolicy.set', { channel: channel.id, version, templates })
  }
  await openChannel(page, node, channel)
  await page.getByRole('button', { name: 'Channel menu' }).click()
  await page.getByRole('menuitem', { name: 'Alarm settings' }).click()
  await expect(page.getByRole('button', { name: 'Raise alarm', includeHidden: true })).toHaveCount(0)

  await dialog.getByLabel('Members may shelve').click()
  await expect(dialog.getByLabel('Members may shelve')).not.toBeChecked()

  await test.step('steps', async () => {
    await button(page, 'Add step').click()
    await button(page, 'Save').click()
    await expect(dialog).toContainText('Choose at least one person or channel.')
    await dialog.getByRole('searchbox').fill(cy.name)
    await dialog.getByRole('checkbox', { name: `Cy Nakamura @${cy.name}`, exact: true }).check()
    await button(page, 'Save').click()
    await button(page, 'Add step').click()
    await dialog.getByLabel('Delay after the previous step').fill('15')
    await dialog.getByRole('checkbox', { name: `#${supervisors.name}`, exact: true }).check()
    await expectAccessible(page)
    await asOwner(node, (call) => call('people.suspend', { id: cy.id }))
    await button(page, 'Save').click()
    await expect(dialog.getByRole('listitem')).toHaveText([
      /At the deadline.*Cy Nakamura.*the account is suspended/,
      new RegExp(`15.min after the previous step#${supervisors.name}`),
    ])
  })

  await test.step('the roll call preset', async () => {
    await button(page, 'Add template').click()
    await button(page, 'Use preset: Evacuation roll call').click()
    await setTemplates([flood])
    await expect(page.getByRole('button', { name: 'Raise alarm', includeHidden: true })).toHaveCount(1)
    await expectAccessible(page)
    await button(page, 'Save').click()
    await expect(button(page, 'Edit Evacuation roll call')).toBeVisible()
    await expect(button(page, 'Edit Flood')).toBeVisible()
    await expectAccessible(page)
    await button(page, 'Remove Step 1').click()
    await button(page, 'Remove').click()
    await expect(dialog.getByRole('listitem').first()).toContainText(`At the deadline#${supervisors.name}`)
    await page.keyboard.press('Escape')
    await expect(page.getByRole('button', { name: 'Raise alarm' })).toBeVisible()
  })

  await test.step('the alarm button asks first, and sends once', async () => {
    const { page } = ben
    await page.goto(`${node.url}/messages`)
    await page.getByRole('button', { name: 'Raise alarm' }).click()
    const choice = button(page, `Evacuation roll call #${channel.name}`)
    await expect(choice).toBeVisible()
    await expectAccessible(page)
    await choice.click()
    await expect(page.getByRole('dialog').getByRole('definition')).toHaveText([
      `#${channel.name}`,
      /^Evacuate now/,
      '2',
      /^Roll call: everyone must answer within 10.min/,
    ])
    await setTemplates([{ ...flood, name: 'Evacuation roll call', text: 'Evacuate now by the south gate.' }])
    await expect(page.getByRole('dialog')).toContainText('by the south gate')
    await expect(button(page, 'Raise alarm')).toBeEnabled()
    await expectAccessible(page)
    await button(page, 'Raise alarm').evaluate((element: HTMLElement) => {
      element.click()
      element.click()
    })
    await expect(message(ana.page, 'Evacuate now by the south gate')).toHaveCount(1)
    await expect(message(ana.page, 'Evacuate now').getByRole('button', { name: 'I am safe' })).toBeVisible()
    await expect(message(page, 'Evacuate now')).toHaveCount(1)
    await page.getByRole('button', { name: 'Channel menu' }).click()
    await expect(page.getByRole('menuitem', { name: 'Leave this channel' })).toBeVisible()
    await expect(page.getByRole('menuitem', { name: 'Alarm settings' })).toHaveCount(0)
  })

  await test.step('on a phone, the Alarms tab leads to a new alarm in a channel', async () => {
    const { page } = ana
    await message(page, 'Evacuate now').getByRole('button', { name: 'I am safe' }).click()
    await page.setViewportSize({ width: 390, height: 780 })
    await page.goto(`${node.url}/messages?view=alarms`)
    await page.getByRole('button', { name: 'Raise alarm' }).click()
    const choice = page.getByRole('dialog').getByRole('button', { name: `#${channel.name}`, exact: true })
    await expect(choice).toBeVisible()
    await expectAccessible(page)
    await choice.click()
    await page.getByRole('textbox', { name: `Message ${channel.name}` }).fill('Smoke in hall 2.')
    await page.getByRole('button', { name: 'Send', exact: true }).click()
    await expect(message(ben.page, 'Smoke in hall 2.')).toContainText('Ringing')
  })
})
