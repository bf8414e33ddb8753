import { expect, test } from 'vitest'
import { startCluster } from '../cluster-harness.ts'
import { eventually, type TestNode } from '../harness.ts'
import { terminal } from '../terminal.ts'

test('mentions, threads, preferences, search and group conversations follow a user to another node after a failure', async () => {
  await using cluster = await startCluster(3)
  const [first, second, third] = cluster.nodes as [TestNode, TestNode, TestNode]
  const people = await Promise.all(['anna', 'bo', 'cy'].map((name) => first.newPerson({ name })))
  const channel = await first.newChannel(people)
  await cluster.settled()
  const [anna, bo] = await Promise.all([
    terminal(second, 'anna', '--no-device'),
    terminal(first, 'bo', '--no-device'),
  ])
  await anna('send', channel, '@bo pump 3 is hot')
  await anna('send', '@bo,@cy', 'Shift swap?')
  await cluster.settled()
  await bo('send', channel, 'On my way', '--reply', '1')
  await bo('channel', 'notify', channel, 'mentions')

  await first.kill('SIGKILL')
  await cluster.writesWithout(first)
  await anna('send', channel, 'Thanks, @bo', '--reply', '2')
  const boElsewhere = await terminal(third, 'bo', '--no-device')
  const texts = async (...args: string[]) => (await boElsewhere.json(...args)).map(({ text }) => text)
  expect(await texts('mentions')).toEqual(expect.arrayContaining(['@bo pump 3 is hot', 'Thanks, @bo']))
  expect((await boElsewhere.json('thread', channel, '1')).map(({ seq }) => seq)).toEqual([1, 2, 3])
  expect(await boElsewhere('channel', 'notify', channel)).toContain('mentions')
  await eventually('the search index', async () =>
    (await boElsewhere('search', 'swap from:anna')).includes('Shift swap?'),
  )
})
