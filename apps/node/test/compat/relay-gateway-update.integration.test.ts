/** The latest release's real core, relay and gateway are updated to this version, in both orders. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { version } from '../../src/platform/version.ts'
import { bodiesAt, startEdge } from '../edge-harness.ts'
import { eventually, startNode, type TestNode } from '../harness.ts'
import { tempFolder } from '../terminal.ts'
import { runBy, useRelease } from './built-releases.ts'
import { latestRelease as release } from './release-build.ts'

const guardMs = 600_000

/** Returns the environment with which an empty node joins the core as a gateway. */
async function gatewayEnvironment(core: TestNode) {
  const input = { name: 'gateway', channels: null, isNumbered: true }
  const { code } = await core.owner.api.grants.create.mutate({
    call: { action: 'edges.invite', input },
    uses: 2,
  })
  const file = join(tempFolder(), 'gateway-code')
  writeFileSync(file, code, { mode: 0o600 })
  return { HOLDFAST_GATEWAY_CODE_FILE: file }
}

describe(`from ${release.version}`, () => {
  const built = useRelease(release)

  test.each(['first', 'last'])(
    'the core is updated %s: users sign in and chat through a relay and a gateway',
    { timeout: guardMs },
    async (order) => {
      await using core = await startNode(runBy(built()))
      const channel = await core.newChannel([await core.newPerson({ name: 'anna' })])
      const env = await gatewayEnvironment(core)
      await using relay = await startEdge(core, { isRelay: true, ...runBy(built()) })
      await using gateway = await startNode({ setUp: false, env, ...runBy(built()) })
      const expected: string[] = []
      const chatThrough = async (node: TestNode) => {
        const anna = await eventually('a sign-in', () => node.signIn('anna').catch(() => null))
        const body = `message ${expected.length + 1}`
        await (await node.connect(anna)).say(channel, body)
        expected.push(`${expected.length + 1} ${body}`)
        expect(await bodiesAt(node, anna, channel)).toEqual(expected)
      }

      const steps = [[core], [relay.node, gateway]]
      for (const nodes of order === 'first' ? steps : steps.toReversed()) {
        for (const node of nodes) {
          node.program = undefined
          await node.restart()
        }
        const { program } = gateway
        const listed = { state: 'connected', version: program === undefined ? version : release.version }
        await expect
          .poll(async () =>
            (await core.owner.api.edges.list.query()).filter(({ state }) => state === 'connected'),
          )
          .toMatchObject([listed, listed])
        await chatThrough(relay.node)
        await chatThrough(gateway)
        if (program === undefined && core.program === undefined) break
        // A gateway's container may be replaced at any time, and then joins again with an empty folder.
        await using replacement = await startNode({ setUp: false, env, ...(program && { program }) })
        await chatThrough(replacement)
      }
      expect(await bodiesAt(core, core.owner, channel)).toEqual(expected)
    },
  )
})
