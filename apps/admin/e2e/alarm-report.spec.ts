import { readFileSync } from 'node:fs'
import { expect, expectAccessible, test } from './fixtures.ts'
import { addChannel, addTalker, sendAll } from './talk.ts'

test('a member filters the alarm report and exports it', async ({ contexts, node }) => {
  const ana = await addTalker(contexts, node, '=Ana Keller')
  const [noisy, quiet] = [
    await addChannel(node, { members: [ana.id] }),
    await addChannel(node, { members: [ana.id] }),
  ]
  await sendAll(node, {
    person: ana,
    channel: noisy.id,
    texts: ['Leak', 'Smoke'],
    options: { ack: { withinMs: 3_600_000, from: 'any' } },
  })
  const { page } = ana
  await page.goto(`${node.url}/messages?view=alarms`)
  await page.getByRole('button', { name: 'Report', exact: true }).click()
  await expect(page.getByRole('img', { name: 'Alarms per day. Alarms: 2; Escalated: 0.' })).toBeVisible()
  await expect(page.getByRole('row', { name: '=Ana Keller' }).getByRole('cell')).toHaveText([
    '2',
    '0',
    '0',
    '–',
    '–',
  ])
  await expect(page.getByRole('row', { name: 'Urgent' }).getByRole('cell')).toHaveText(['2', /^100\s?%$/])
  await expect(page.getByText('There were never more than 10 alarms in 10 minutes.')).toBeVisible()

  await page.getByRole('combobox', { name: 'Time zone' }).selectOption('Asia/Tokyo')
  await page.getByRole('combobox', { name: 'Period' }).selectOption('Last 7 days')
  await page.reload()
  await page.getByText('Daily figures').click()
  await expect(page.getByRole('region', { name: 'Daily figures' }).getByRole('rowheader')).toHaveCount(7)
  await expectAccessible(page)
  const download = page.waitForEvent('download')
  await page.getByRole('button', { name: 'Export CSV' }).click()
  expect(readFileSync(await (await download).path(), 'utf8')).toContain(
    `,"'=Ana Keller",2,0,0,0,0,,,Asia/Tokyo,false,1,0,0,,,\r\n`,
  )

  await page.getByRole('combobox', { name: 'Channel' }).selectOption(quiet.id)
  await expect(page.getByText('No alarms in this period')).toBeVisible()
  await page.getByRole('combobox', { name: 'Period' }).selectOption('Custom dates')
  await page.getByLabel('First day').fill('2001-01-01')
  await expect(page.getByText('Choose a period of at most 366 days.')).toBeVisible()
  await page.getByRole('button', { name: 'Back to alarms' }).click()
  await expect(page).toHaveURL(/view=alarms$/)
})
