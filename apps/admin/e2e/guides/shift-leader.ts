/** The steps of docs/guides/shift-leader.md. */
import { resize } from '../contexts.ts'
import { expect } from '../expect.ts'
import { facility } from '../node.ts'
import { message } from '../talk.ts'
import type { Reader, Walkthrough } from './reader.ts'
import { channel, colleagues, leader, member, report, role, type Site } from './site.ts'

const dateIn = (days: number) => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10)

export function shiftLeader(you: Reader, site: Site): Walkthrough {
  const { page, dialog } = you
  const [carla, deniz, emil] = colleagues
  const open = (label: string) => you.select(label, page.getByRole('navigation', { name: 'Main navigation' }))
  const list = page.getByRole('list', { name: 'Active', exact: true })
  const row = (text: string) => list.locator('> li', { hasText: text })
  const [warm, door, pump] = [row('too warm'), row('Door sensor'), row('Compressor')]
  const siteName = page.getByText(facility, { exact: true })
  const overrides = page.getByRole('region', { name: 'Overrides' })
  const rollCall = message(page, 'Ammonia leak').first()
  const recipients = page.getByRole('region', { name: 'Recipients' })
  const timeline = page.getByRole('region', { name: 'Timeline' })
  const answerAsOwner = (name: string) =>
    site.ownerPage.getByRole('alert').getByRole('button', { name, exact: true }).click()
  const people = (name: string) => recipients.getByRole('list', { name, exact: true })
  const markAsSafe = async ({ displayName }: { displayName: string }) => {
    await you.select('Mark as safe', people('Missing').getByRole('listitem').filter({ hasText: displayName }))
    // The other rows move, so the next click must wait.
    await expect(people('Safe')).toContainText(displayName)
  }
  // The first crew works the days from the first to the fourth, which is in the future in every time zone.
  const [firstDay, coveredDay] = [dateIn(-1), dateIn(2)]
  return {
    'Plan the shifts': [
      async () => {
        await resize(page, { width: 1180, height: 760 })
        await page.goto(`${site.node.url}/messages`)
        await open('Duty')
        await you.select('Create role')
      },
      async () => {
        await you.fill({ Name: role })
        await you.field('Channel').selectOption({ label: channel })
        await expect(you.field('Time zone')).toBeVisible()
        await you.select('Create')
      },
      async () => {
        await you.select('Create plan')
        await you.select('Use a template')
        await you.choose(you.field('Pattern'), '4 on, 4 off')
        await you.fill({ 'First day': firstDay })
      },
      async () => {
        await you.fill({
          'Crew 1': member.name,
          'Crew 2': carla.name,
          'Crew 3': deniz.name,
          'Crew 4': emil.name,
        })
        await you.select('Fill the grid')
        await you.picture('leader-plan', dialog)
      },
      async () => {
        await you.select('Preview')
        await you.select('Save')
        await expect(dialog).toBeHidden()
      },
    ],
    'Arrange a cover': [
      async () => {
        await you.select('Add override')
      },
      async () => {
        await you.field('Replaces').selectOption({ label: member.displayName })
        await you.fill({ 'Start time': `${coveredDay}T06:00`, 'End time': `${coveredDay}T18:00` })
      },
      async () => {
        await you.fill({ People: leader.name })
        await dialog.getByRole('button', { name: `Add ${leader.displayName}` }).click()
        await you.select('Save')
        await you.see('Overrides')
        await expect(overrides).toContainText(leader.displayName)
        await you.picture('leader-calendar', siteName, overrides)
      },
    ],
    'Take duty': [
      async () => {
        await open('Duty')
        await you.select('Take duty')
      },
      async () => {
        await you.select('Take duty', dialog)
        await you.see('You are on duty until')
        await expect(you.control('Release duty')).toBeVisible()
        await you.picture('leader-duty', siteName, page.getByRole('region', { name: 'My shifts' }))
      },
    ],
    'Work the Alarms page': [
      async () => {
        await report(site, 'Door sensor 4 reports an open door', 'door-4')
        await report(site, 'Compressor 1 has stopped', 'compressor-1')
        await report(site, 'Cold room 2 is too warm: 9 °C', 'room-2')
        await open('Alarms')
        for (const each of [warm, door, pump]) await you.see('Ringing', each)
      },
      async () => {
        await you.select('Acknowledge', warm)
        await you.see('Taken', warm)
      },
      async () => {
        await you.select('More', door)
        await you.select('Shelve')
        await expect(you.field('Duration')).toBeVisible()
        await you.fill({ Reason: 'The sensor is loose, repair at noon' })
        await you.select('Shelve', dialog)
        await you.see('Shelved', door)
        await you.picture('leader-alarms', page.getByRole('alert').first(), list)
      },
      async () => {
        await you.select('Mark as cleared', warm)
        await expect(warm).toBeHidden()
        await you.select('History')
        await you.see('Cleared by', page.getByRole('listitem').filter({ hasText: 'too warm' }))
        await page
          .getByRole('navigation', { name: 'Alarm states' })
          .getByRole('button', { name: 'Active' })
          .click()
      },
      async () => {
        await you.select('Acknowledge', pump)
        await expect(pump).toContainText('Taken by')
        await you.select('More', pump)
        await you.select('Hand back')
        await you.see('Handed back by', pump)
      },
      async () => {
        await you.select('More', pump)
        await you.select('Escalate now')
        await you.see('Escalated by', pump)
        await answerAsOwner('Acknowledge')
        await expect(pump).toContainText(/Taken by .Wanda/)
      },
    ],
    'Read a timeline': [
      async () => {
        await you.select('Timeline', pump)
        await you.see('Sent to the browser', timeline)
        await you.see('Not rung', timeline)
        await you.picture('leader-timeline')
      },
      async () => {
        await you.fill({ 'Find a recipient': 'Emil' })
        await expect(timeline).not.toContainText('Sent to the browser')
        await you.select('Close panel')
      },
    ],
    'Run a roll call': [
      async () => {
        await page
          .getByRole('navigation', { name: 'Channels' })
          .getByRole('button', { name: channel })
          .click()
        await you.select('Alarm')
        await you.select('Roll call')
      },
      async () => {
        await page
          .getByRole('textbox', { name: `Message ${channel}` })
          .fill('Ammonia leak. Go to the north gate.')
        await you.select('Send')
      },
      async () => {
        await you.select('Recipients', rollCall)
        await you.see('Missing', recipients)
        await answerAsOwner('I am safe')
        await you.see('Safe', recipients)
        await expect(people('Safe')).toContainText('Wanda')
        await you.see('Need help', recipients)
      },
      async () => {
        await markAsSafe(emil)
        await you.see('Seen safe by', people('Safe'))
        await you.picture('leader-roll-call', siteName, people('Safe'))
        await expect(you.control('Undo', people('Safe'))).toBeVisible()
      },
      async () => {
        for (const person of [member, carla, deniz]) await markAsSafe(person)
        await expect(people('Missing')).toBeHidden()
        await Promise.all([page.waitForEvent('download'), you.select('Export CSV')])
      },
    ],
  }
}
