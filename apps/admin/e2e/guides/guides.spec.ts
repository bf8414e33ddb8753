/** The 3 guides of docs/guides, as one story on a new node. */
import { test } from '../fixtures.ts'
import { startNode } from '../node.ts'
import { openReaderPage } from '../pictures.ts'
import { administrator } from './administrator.ts'
import { memberGuide } from './member.ts'
import { Reader } from './reader.ts'
import { shiftLeader } from './shift-leader.ts'
import type { Site } from './site.ts'

test('an administrator, a shift leader and a member follow their guides', async ({ contexts }) => {
  test.slow()
  await using node = await startNode({ isSetUp: false })
  const site: Site = {
    node,
    ownerPage: await openReaderPage(contexts),
    leaderPage: await openReaderPage(contexts),
    memberPage: await openReaderPage(contexts),
    firstPasswords: new Map(),
    webhook: '',
  }
  for (const [guide, page, walkthrough] of [
    ['administrator', site.ownerPage, administrator],
    ['shift-leader', site.leaderPage, shiftLeader],
    ['member', site.memberPage, memberGuide],
  ] as const) {
    const reader = new Reader(page)
    await test.step(guide, () => reader.follow(guide, walkthrough(reader, site)))
  }
})
