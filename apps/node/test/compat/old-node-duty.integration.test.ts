import { expect, test } from 'vitest'
import { ownerName, startNode } from '../harness.ts'
import { terminal } from '../terminal.ts'
import { releaseOf, runBy, useRelease } from './built-releases.ts'

const release = useRelease(releaseOf('0.3.0'))

test('the commands ask for an update of a node without duty roles, and change nothing', async () => {
  await using old = await startNode(runBy(release()))
  const [run, channel] = [await terminal(old, ownerName), await old.newChannel([])]
  const escalation = ['channel', 'escalation', channel]
  for (const args of [
    ['duty', 'list'],
    ['alarms', '--taken'],
    [...escalation, `--step=@${ownerName}`, '--repeat=2'],
    [...escalation, `--step=@${ownerName},%fitter`],
  ])
    await expect(run(...args)).rejects.toThrow('need version 0.4.0')
  expect(await run(...escalation)).toBe(`${channel} has no escalation steps.\n`)
})
