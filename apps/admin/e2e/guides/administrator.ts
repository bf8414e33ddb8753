/** The steps of docs/guides/administrator.md. */
import { asOwner } from '../calls.ts'
import { resize } from '../contexts.ts'
import { expect } from '../expect.ts'
import { facility, nodeName, owner } from '../node.ts'
import { chooseAccountItem } from '../talk.ts'
import { Reader, type Walkthrough } from './reader.ts'
import { channel, colleagues, leader, member, report, type Site } from './site.ts'

const slow = { timeout: 120_000 }

export function administrator(you: Reader, site: Site): Walkthrough {
  const { page, dialog } = you
  const { node } = site
  let keyFile = ''
  const backups = page.getByRole('grid', { name: 'Backups' })
  const details = page.locator('.pf-v6-c-drawer__panel')
  const open = (label: string) => you.select(label, page.getByRole('navigation').first())
  const addPerson = async (reader: Reader, { name, displayName }: typeof member) => {
    await reader.select('Add a person')
    await reader.fill({ 'Login name': name, 'Display name': displayName })
    await reader.select('Add')
    site.firstPasswords.set(
      name,
      (await dialog
        .getByText(/^\w{5}(-\w{5}){3}$/)
        .first()
        .textContent()) ?? '',
    )
  }
  const download = async (label: string) => {
    const [file] = await Promise.all([page.waitForEvent('download'), you.select(label)])
    return await file.path()
  }
  return {
    'Set up the node': [
      async () => {
        await resize(page, { width: 1280, height: 860 })
        await page.goto(node.url)
        await you.see('Set up this node')
        await you.select('Verify this node before you enter the code')
        await expect(page.getByText('If they differ, stop')).toBeVisible()
        await you.select('Verify this node before you enter the code')
      },
      async () => {
        await you.select('New facility')
        await you.fill({ 'Set-up code': node.setupCode ?? '' })
        await you.picture('setup', page.getByRole('heading', { level: 1 }), page.locator('form'))
        await you.select('Continue')
      },
      async () => {
        await you.fill({ Facility: facility, 'Node name': nodeName })
        await expect(you.field('Domain')).toBeVisible()
        await you.select('Continue')
      },
      async () => {
        await you.fill({
          'Login name': owner.name,
          'Full name': owner.displayName,
          Password: owner.password,
          'Confirm password': owner.password,
        })
        await you.select('Set up the node')
        await you.picture('administrator-kit', page.locator('.hf-kit'))
      },
      async () => {
        keyFile = await download('Download as text')
        await you.select('I have printed or saved the recovery kit')
        await you.select('Open the overview')
        await you.see('Last backup')
      },
    ],
    'Add people': [
      async () => {
        await open('People & groups')
        await addPerson(you, leader)
      },
      async () => {
        await expect(you.control('Print invitation')).toBeVisible()
        await you.select('I have shared the password')
      },
      async () => {
        const again = new Reader(page)
        await addPerson(again, member)
        await again.select('I have shared the password')
        await asOwner(node, async (call) => {
          for (const person of colleagues) await call('people.add', person)
        })
        await expect(page.getByRole('row', { name: /Emil/ })).toBeVisible()
      },
    ],
    'Approve a device': [
      async () => {
        const ana = new Reader(site.leaderPage)
        await ana.page.goto(node.url)
        await ana.fill({ 'Login name': leader.name, Password: site.firstPasswords.get(leader.name) ?? '' })
        await ana.select('Sign in')
        await ana.fill({ 'New password': leader.password, 'Confirm password': leader.password })
        await ana.select('Save password')
        await chooseAccountItem(ana.page, 'This browser')
        await ana.fill({ 'Name of this browser': 'Control room PC' })
        await ana.select('Enrol this browser')
        await ana.see('Waiting for approval')
        await open('User devices')
        await you.select('1 device waiting for approval')
      },
      async () => {
        await you.select('Approve')
        const code = await site.leaderPage.getByText(/^\d{4}( \d{4}){4}$/).textContent()
        await you.picture('administrator-device', dialog.filter({ hasText: code ?? '' }))
      },
      async () => {
        await you.select('Approve', dialog)
        await expect(site.leaderPage.getByText('Approved', { exact: true })).toBeVisible()
      },
    ],
    'Create a channel': [
      async () => {
        await open('Channels')
        await you.select('Create channel')
        await you.fill({ Name: channel, Topic: 'Faults and repairs in the plant' })
      },
      async () => {
        for (const { name, displayName } of [leader, member, ...colleagues]) {
          await you.fill({ People: name })
          await page.getByRole('option', { name: displayName }).click()
        }
        await you.select('Create')
      },
      async () => {
        await you.see('Role', details)
        await you.choose(details.getByRole('combobox', { name: `Role of ${leader.displayName}` }), 'Manager')
      },
    ],
    'Connect equipment': [
      async () => {
        await open('Equipment')
        await you.select('Connect equipment')
        await you.select('Webhook')
        await you.select('Continue')
      },
      async () => {
        await you.fill({ Name: 'Cold store' })
        await you.field('Channel').selectOption(channel)
        await expect(you.control('Ring until someone acknowledges')).toBeChecked()
        await you.select('Connect')
        await you.see('Waiting for an alarm')
      },
      async () => {
        await you.see('Enter in the equipment')
        site.webhook = (await dialog.getByText(/^https:\S+$/).textContent()) ?? ''
        await report(site, 'Test alarm from the cold store')
        await you.see('The alarm arrived')
        await you.picture('administrator-equipment', dialog)
      },
      async () => {
        await you.select('Done')
        await you.select('Acknowledge')
      },
      async () => {
        await open('Messages')
        await page
          .getByRole('navigation', { name: 'Channels' })
          .getByRole('button', { name: channel })
          .click()
        await you.see('Ended')
      },
    ],
    'Set up escalation': [
      async () => {
        await you.select('Channel menu')
        await you.select('Alarm settings')
        await you.select('Add step')
      },
      async () => {
        await dialog.getByRole('checkbox', { name: owner.displayName }).check()
        await you.select('Save')
        await you.see('At the deadline')
        await you.picture('administrator-escalation', dialog)
      },
      async () => {
        await page.keyboard.press('Escape')
        await you.select('Admin console')
      },
    ],
    'Download and test the backup': [
      async () => {
        await open('Backups')
        // A backup has the lowest priority on a busy machine.
        await expect(backups.getByText('.hfbackup')).toBeVisible(slow)
      },
      async () => {
        await download('Download')
        await expect(page.getByText(`downloaded by ${owner.name}`)).toBeVisible()
      },
      async () => {
        await you.select('Test')
        const [chooser] = await Promise.all([page.waitForEvent('filechooser'), you.select('Choose…')])
        await chooser.setFiles(keyFile)
        await you.select('Start test')
        await expect(page.getByText('Last successful test')).toBeVisible(slow)
        await you.see('Last successful test')
        await you.picture('administrator-backup', page.getByText('Latest backup stored'), backups)
      },
    ],
    'See who gets the alerts': [
      async () => {
        await open('System health')
        await you.select('Alert delivery')
        await you.see('Default delivery')
        await expect(page.getByText(`Owners and operators: ${owner.displayName}`)).toBeVisible()
      },
    ],
    'Check the result': [
      async () => {
        await open('Overview')
        await you.see('Healthy')
        await you.picture('administrator-overview')
      },
      async () => {
        await you.see('Next steps')
        const markAsDone = page.getByRole('button', { name: /^Mark as done/ })
        await expect(markAsDone.and(page.getByLabel('Trust the facility'))).toBeVisible()
        await expect(page.getByRole('link', { name: /^Test a backup/ })).toHaveCount(0)
        // The alerts of a busy test machine must not ring during the other guides.
        const other = new Reader(page)
        await other.select('System health')
        await other.select('Alert delivery')
        await other.select('Switch off default delivery')
        await other.select('Switch off default delivery', dialog)
        await other.see('Switch on default delivery')
      },
    ],
  }
}
