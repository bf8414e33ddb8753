import type { Locator, Page } from '@playwright/test'
import { addPerson, asOwner, signIn } from './calls.ts'
import { expect, expectAccessible, test } from './fixtures.ts'
import { runHoldfast, startNode } from './node.ts'
import { addChannel, chooseAction, message, openChannel, pressTool, write } from './talk.ts'

const queued = (page: Page, text: string) => page.locator('[data-queued]', { hasText: text }).first()

async function use(target: Locator, tool: string) {
  await (tool === 'Reply' ? pressTool : chooseAction)(target, tool)
}

async function enter(page: Page, text: string) {
  await page.locator('textarea').fill(text)
  await page.keyboard.press('Enter')
}

test('queued changes show at once for everybody at the site, and settle when the link returns', async ({
  page: ana,
  context,
  contexts,
}) => {
  await using core = await startNode()
  const people = [
    await addPerson(core, { displayName: 'Ana Keller' }),
    await addPerson(core, { displayName: 'Ben Dahl' }),
  ] as const
  const quay = await addChannel(core, { members: people.map(({ id }) => id) })
  const { code } = await asOwner(core, (call) => call<{ code: string }>('edges.invite', { name: 'pier' }))
  const dataDir = test.info().outputPath('pier')
  await runHoldfast(['edge', 'join', code, '--data', dataDir, '--node', 'pier'])
  await using pier = await startNode({ dataDir, isSetUp: false })
  const ben = await contexts.openPage()
  await signIn(context, pier, people[0])
  await signIn(ben.context(), pier, people[1])
  for (const page of [ana, ben]) await openChannel(page, pier, quay)
  await write(ana, quay.name, 'Gate 1 is open')
  await write(ana, quay.name, 'Obsolete')
  await core.stop()
  await expect(ana.getByText('Link to the core is down').first()).toBeVisible()

  await use(message(ana, 'Gate 1'), 'Edit')
  await enter(ana, 'Gate 2 is open')
  await use(message(ben, 'Gate 2'), 'Pin')
  await use(message(ana, 'Obsolete'), 'Delete')
  await ana.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
  await enter(ana, 'Close valve 3')
  await use(queued(ben, 'valve 3'), 'Reply')
  await enter(ben, 'On my way')
  await use(queued(ana, 'valve 3'), 'Edit')
  await enter(ana, 'Close valve 4')
  await use(queued(ana, 'valve 4'), 'Pin')
  await enter(ana, 'Wrong channel')
  await expect(queued(ben, 'Wrong channel')).toBeVisible()
  await use(queued(ana, 'Wrong channel'), 'Withdraw')
  await ana.getByRole('dialog').getByRole('button', { name: 'Withdraw' }).click()

  const expectQueued = async (page: Page) => {
    await expect(message(page, 'Gate 2 is open')).toContainText('(edit queued) (pin queued)')
    await expect(message(page, 'This message was deleted.')).toContainText('(deletion queued)')
    await expect(page.locator('[data-queued]')).toHaveText([
      /valve 4.*edit queued.*pin queued/,
      /valve 4.*On my way/,
    ])
    await expect(page.getByText('Wrong channel')).toHaveCount(0)
    await expect(page.getByRole('button', { name: 'Show 2 pinned messages' })).toBeVisible()
  }
  for (const page of [ana, ben]) await expectQueued(page)
  await ana.reload()
  await expectQueued(ana)
  await expectAccessible(ana)

  await core.start()
  for (const page of [ana, ben]) {
    await expect(page.locator('article')).toHaveText(
      [/Gate 2 is open/, /was deleted/, /Close valve 4/, /valve 4.*On my way/, /was deleted/],
      { timeout: 30_000 },
    )
    await expect(page.getByRole('main').getByText(/queued|Not sent|Sending/i)).toHaveCount(0)
    await expect(page.getByRole('button', { name: 'Show 2 pinned messages' })).toBeVisible()
  }
})
