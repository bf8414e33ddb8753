/** The steps of docs/guides/member.md. */
import { containerImage } from '../../../node/test/sample-images.ts'
import { approveDevice } from '../approve-device.ts'
import { mutate } from '../calls.ts'
import { expect } from '../expect.ts'
import { facility } from '../node.ts'
import { capture, type Screen, usePhone } from '../pictures.ts'
import { message } from '../talk.ts'
import { longPress } from '../touch.ts'
import type { Reader, Walkthrough } from './reader.ts'
import { asColleague, channel, colleagues, member, type Site } from './site.ts'

/** An init script that stands in for the browser's autoplay policy, which does not apply to an automated page. */
function blockSoundUntilTap(): void {
  const { resume } = AudioContext.prototype
  let isTapped = false
  addEventListener('pointerdown', () => (isTapped = true), { capture: true })
  AudioContext.prototype.resume = function () {
    return isTapped ? resume.call(this) : Promise.resolve()
  }
  window.AudioContext = class extends AudioContext {
    constructor() {
      super()
      void this.suspend()
    }
  }
}

export function memberGuide(you: Reader, site: Site): Walkthrough {
  const { page, dialog } = you
  const { node } = site
  const [carla] = colleagues
  const field = page.getByRole('textbox', { name: /^Message / })
  const conversation = (name: string) =>
    page.getByRole('navigation', { name: 'Channels' }).getByRole('button', { name })
  const photo = page.locator('article').getByRole('button', { name: 'Show doors.png' })
  const banner = page.getByRole('alert').filter({ hasText: 'to acknowledge' })
  const screens: Screen[] = []
  const keepScreen = async () => screens.push(await capture(page))
  const picture = async (name: string) => you.phonePicture(name, ...screens.splice(0), await capture(page))
  const post = (text: string, more = {}) =>
    mutate(site.leaderPage.request, node, 'messages.post', { channel: 'everyone', text, ...more })
  return {
    'Sign in for the first time': [
      async () => {
        await usePhone(page)
        await page.goto(node.url)
        await you.select('Seeing a certificate warning?')
        await expect(page.getByRole('heading', { name: `Trust ${facility}` })).toBeVisible()
      },
      async () => {
        await page.getByRole('combobox', { name: 'System' }).selectOption('Android')
        await keepScreen()
        await Promise.all([
          page.waitForEvent('download'),
          page.getByRole('link', { name: /^Download/ }).click(),
        ])
      },
      async () => {
        await page.goto(node.url)
        await you.fill({ 'Login name': member.name, Password: site.firstPasswords.get(member.name) ?? '' })
        await picture('member-sign-in')
        await you.select('Sign in')
        await you.see('Choose your password')
      },
      async () => {
        await you.fill({ 'New password': member.password, 'Confirm password': member.password })
        await you.select('Save password')
        await you.see('Chats')
      },
      async () => {
        await page.getByRole('button', { name: /^Account menu for/ }).click()
        await you.select('This browser')
        await you.fill({ 'Name of this browser': 'Ben’s phone' })
        await keepScreen()
        await you.select('Enrol this browser')
        await you.see('Waiting for approval')
        await picture('member-device')
      },
      async () => {
        await site.ownerPage.goto(`${node.url}/devices`)
        await approveDevice(site.ownerPage, 'Ben’s phone')
        await you.see('Approved', dialog)
        await you.select('Close')
      },
    ],
    'Read and write': [
      async () => {
        await post('Good morning! The lift in hall 2 works again.')
        await post(`@${member.name} Can you check the seals of the container at gate 1?`)
        await asColleague(site, carla, 'messages.post', { channel, text: 'Compressor 1 is running again.' })
        await you.select('Chats')
        await expect(conversation('everyone')).toContainText('mention')
        await keepScreen()
        await conversation('everyone').click()
        await expect(message(page, 'check the seals')).toBeVisible()
        await picture('member-chats')
      },
      async () => {
        await field.fill('Good morning, all.')
        await you.select('Send')
        await expect(message(page, 'Good morning, all.')).toBeVisible()
      },
      async () => {
        await field.pressSequentially('@car')
        await page.getByRole('option', { name: carla.displayName }).click()
        await field.pressSequentially('Can I borrow your torch?')
        await you.select('Send')
        await expect(message(page, 'your torch')).toContainText(`@${carla.name}`)
      },
      async () => {
        await longPress(message(page, 'check the seals'), page.getByRole('menuitem').first())
        await keepScreen()
        await you.select('Reply')
        await field.fill('I am on my way.')
        await you.select('Send')
        await expect(message(page, 'on my way')).toContainText('check the seals')
        await picture('member-reply')
      },
    ],
    'Send and view a photo': [
      async () => {
        await page.getByRole('button', { name: 'Add a file or alarm' }).click()
        const [chooser] = await Promise.all([page.waitForEvent('filechooser'), you.select('Attach files')])
        await chooser.setFiles({ name: 'doors.png', mimeType: 'image/png', buffer: containerImage() })
      },
      async () => {
        await field.fill('The seals are intact.')
        await you.select('Send')
        await expect(photo).toBeVisible()
        await keepScreen()
      },
      async () => {
        await photo.click()
        await expect(dialog).toContainText(member.displayName)
        await picture('member-photo')
        await you.select('Close')
      },
    ],
    'Catch up and find a conversation': [
      async () => {
        await page.getByRole('button', { name: /^Back/ }).click()
        await expect(conversation(channel)).toContainText('unread')
        await you.select('Chat menu')
        await you.select('Mark all as read')
        await expect(conversation(channel)).not.toContainText('unread')
      },
      async () => {
        await you.select('Search')
        await page.keyboard.type(channel.slice(0, 3))
        await page.getByRole('option', { name: channel }).first().click()
        await expect(page.getByRole('textbox', { name: `Message ${channel}` })).toBeVisible()
      },
    ],
    'Answer an alarm': [
      async () => {
        await page.addInitScript(blockSoundUntilTap)
        await page.reload()
        await you.see('Alarms cannot sound in this tab')
        await keepScreen()
        await page.getByRole('button', { name: /^Show \d+ notices?$/ }).click()
        await expect(page.getByText('Alarms cannot sound in this tab')).toBeHidden()
      },
      async () => {
        const ack = { withinMs: 600_000, from: 'any' }
        await post(`@${member.name} Water on the floor in pump room 3. Close the main valve.`, {
          channel,
          ack,
        })
        await expect(you.control('Acknowledge', banner)).toBeVisible()
        await picture('member-alarm')
        await you.select('Acknowledge', banner)
        await you.see('Taken by', message(page, 'Water on the floor'))
        await you.see('Ended', message(page, 'Water on the floor'))
      },
      async () => {
        const ack = { withinMs: 600_000, from: 'all', rollCall: true }
        await post('Fire in hall 2. Go to the assembly point at the north gate.', { channel, ack })
        await expect(you.control('I am safe', banner)).toBeVisible()
        await expect(you.control('I need help', banner)).toBeVisible()
        await keepScreen()
        await you.select('I am safe', banner)
        await expect(banner).toBeHidden()
        await picture('member-roll-call')
      },
    ],
    'Raise an alarm': [
      async () => {
        await page.getByRole('button', { name: 'Add a file or alarm' }).click()
        await you.select('Alarm', page.getByRole('menu'))
        await you.see('Cannot be rung now')
      },
      async () => {
        await field.fill('Smoke from the switch cabinet in hall 1')
        await keepScreen()
        await you.select('Send')
        await you.see('Ringing', message(page, 'Smoke from'))
      },
      async () => {
        await site.leaderPage
          .getByRole('alert')
          .getByRole('button', { name: 'Acknowledge', exact: true })
          .click()
        await you.see('Taken by', message(page, 'Smoke from'))
        await you.see('Ended', message(page, 'Smoke from'))
        await picture('member-raise')
      },
    ],
  }
}
