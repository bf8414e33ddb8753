import { expect, test } from 'vitest'
import { ownerName, startNode, testPassword } from '../harness.ts'
import { holdfast } from '../node-process.ts'
import { settled } from '../settled.ts'
import { sharedFacility } from '../shared-facility.ts'
import { caFile, tempFolder } from '../terminal.ts'

const shared = sharedFacility()

test('a node starts, takes messages, stops, and knows them after a restart', async () => {
  await using node = await startNode()
  const anna = await node.newPerson({ name: 'anna' })
  const channel = await node.newChannel([anna])
  const client = await node.connect(anna)
  expect((await client.say(channel, 'hello')).seq).toBe(1)
  await client.ping()
  await node.restart()
  expect((await client.closed).code).toBe(1001)
  const again = await node.connect(anna)
  const page = await again.history(channel)
  expect(page.entries.map((entry) => entry.body)).toEqual(['hello'])
})

test('a node that nobody has set up prints its code and nothing else is open', async () => {
  await using node = await startNode({ setUp: false })
  expect(node.setupCode).toMatch(/^[0-9A-Z]{4}-[0-9A-Z]{4}$/)
  expect(await node.api().setup.state.query()).toMatchObject({ setUp: false, facility: null })
  await expect(node.login('olga')).rejects.toMatchObject({ code: 'wrong-credentials' })
})

test('after the barrier, a site has the core’s writes, and both have the queued ones in their search index', async () => {
  const { node } = shared
  const edge = await shared.edge()
  const anna = await node.newPerson()
  const channel = await node.newChannel([anna])
  await settled(node, edge.node)
  const atSite = await edge.node.connect(await edge.node.signIn(anna.name))
  edge.line.cut()
  await atSite.next('notice', ({ home: core }) => core?.isConnected === false)
  atSite.send({ t: 'send', id: 'queued', channel, body: 'barrier from the site' })
  await atSite.next('pending')
  await (await node.connect(anna)).say(channel, 'barrier from the core')
  edge.line.repair()
  await settled(node, edge.node)
  for (const each of [node, edge.node]) {
    const { hits } = await each.api(anna.token).messages.search.query({ text: 'barrier' })
    expect(hits).toHaveLength(2)
  }
})

test('commands that share a process keep their input, environment, output and exit code apart', async () => {
  const [signedIn, nobody] = [{ XDG_CONFIG_HOME: tempFolder() }, { XDG_CONFIG_HOME: tempFolder() }]
  const { node } = shared
  const login = ['login', '--url', node.url, '--ca', caFile(node), '--user', ownerName, '--no-device']
  const loggedIn = await holdfast([...login, '--password-file', '-'], { env: signedIn, input: testPassword })
  expect(loggedIn).toMatchObject({ code: 0 })
  expect(await holdfast(['status', '--json'], { env: nobody })).toMatchObject({
    code: 1,
    stdout: '',
    stderr: expect.stringMatching(/^holdfast: You are not signed in\..*\n$/),
  })
  const { code, stdout, stderr } = await holdfast(['status', '--json'], { env: signedIn })
  expect([code, JSON.parse(stdout).facility, stderr]).toEqual([0, 'Testbed', ''])
})
