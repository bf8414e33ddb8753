/** The core's record matches what a site showed, by link and by courier. People use the command line. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { bodiesAt, courierWith, startEdge } from '../edge-harness.ts'
import { eventually, startNode, type TestNode, testPassword } from '../harness.ts'
import { holdfast } from '../node-process.ts'

test('a site limited to one channel keeps its order, loses no edit and gets direct messages', {
  timeout: 180_000,
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-record-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  await using core = await startNode()
  const add = (name: string) => core.newPerson({ name })
  const [ann, bo] = [await add('ann'), await add('bo'), await add('cy')]
  const channel = await core.newChannel([ann, bo])
  await using edge = await startEdge(core, { channels: [channel] })
  const [ca, password] = [join(folder, 'ca.pem'), join(folder, 'password')]
  writeFileSync(ca, core.ca)
  writeFileSync(password, testPassword, { mode: 0o600 })
  const signIn = async (name: string, node: TestNode) => {
    const run = async (...args: string[]) => {
      const env = { XDG_CONFIG_HOME: join(folder, `${name}-${node.port}`) }
      const { code, stdout, stderr } = await holdfast(args, { env })
      expect(code, stderr).toBe(0)
      return stdout
    }
    await run(
      'login',
      '--url',
      node.url,
      '--user',
      name,
      '--password-file',
      password,
      '--ca',
      ca,
      '--no-device',
    )
    return run
  }

  // Cy never uses the site.
  const [cyAtCore, annAtCore] = [await signIn('cy', core), await signIn('ann', core)]
  await cyAtCore('send', '@ann', 'before the first sign-in')
  const annAtSite = await signIn('ann', edge.node)
  await expect.poll(() => annAtSite('tail', '@cy', '--no-follow')).toMatch(/cy.*before the first sign-in/)
  await annAtSite('send', '@cy', 'the answer')
  await expect.poll(() => cyAtCore('tail', '@ann', '--no-follow')).toMatch(/ann.*the answer/)
  await annAtSite('send', `@${core.owner.name}`, 'a new conversation')
  const { id: direct } = await core.owner.api.channels.direct.mutate({ person: 'ann' })
  await expect.poll(() => bodiesAt(core, core.owner, direct)).toEqual(['1 a new conversation'])

  const courier = courierWith(join(folder, 'courier'))
  for (const by of ['link', 'courier', 'link with a quota']) {
    const post = async (body: string) => String((await (await core.connect(ann)).say(channel, body)).seq)
    const [uncontested, contested] = [await post('uncontested'), await post('contested')]
    const isLimited = by === 'link with a quota'
    const limit = (text: number | null) =>
      core.owner.api.edges.line.mutate({ id: edge.id, line: { hourlyKb: { text } } })
    if (isLimited) await limit(200)
    let [anns, bos] = [await edge.node.connect(ann), await edge.node.connect(bo)]
    const { seq: head } = await bos.say(channel, 'connected')
    edge.line.cut()
    await anns.next('notice', ({ code }) => code === 'home')
    await annAtSite('edit', channel, uncontested, 'first')
    await annAtSite('edit', channel, uncontested, 'second')
    await annAtSite('edit', channel, contested, `stale, by ${by}`)
    await annAtCore('edit', channel, contested, 'newer')
    const shown: string[] = []
    const fromBo = new Set<string>()
    const write = async (client: typeof anns, count: number, priority = 'normal') => {
      const ids = Array.from({ length: count }, (_, i) => `${head}-${shown.length + i}`)
      shown.push(...ids)
      if (client === bos) for (const id of ids) fromBo.add(id)
      client.send(...ids.map((id) => ({ t: 'send', channel, id, body: id, priority })))
      await eventually('the site shows it', async () =>
        [...client.all('pending'), ...client.all('ack')].some(({ id }) => id === ids.at(-1)),
      )
    }
    // Ann writes more than her quota. The urgent message is in the middle.
    for (let turn = 0; turn < 10; turn++) {
      await write(anns, 25)
      await write(bos, 2, turn === 5 ? 'urgent' : 'normal')
    }
    await edge.node.kill('SIGKILL')
    await edge.node.startAgain()
    ;[anns, bos] = [await edge.node.connect(ann), await edge.node.connect(bo)]
    if (by === 'courier') {
      await courier('export', edge.node)
      expect(await courier('import', core)).toMatchObject({ entries: shown.length + 3, refused: 1 })
      await courier('import', edge.node)
    }
    edge.line.repair()
    await eventually(
      'the link is back',
      async () =>
        edge.node.log.lastIndexOf('replicating from the core') >
        edge.node.log.lastIndexOf('the link to the core is down'),
    )
    await write(bos, 1)
    const stored = async () =>
      (await bodiesAt(core, bo, channel)).flatMap((each) => each.match(`${head}-\\d+$`) ?? [])
    if (isLimited) {
      await eventually('the urgent message arrives', async () => (await stored()).length >= 6 * 27)
      // Only the sender who is over quota waits.
      await expect.poll(stored).toContain(shown.at(-1))
      expect(await stored()).not.toContain(shown.findLast((id) => !fromBo.has(id)))
      await limit(null)
      // The next link forwards the rest at once.
      edge.line.cut()
      edge.line.repair()
    }
    await eventually('the queue is stored', async () => (await stored()).length === shown.length)
    const order = (ids: string[]) =>
      isLimited ? [ids.slice(0, 6 * 27), Object.groupBy(ids, (id) => String(fromBo.has(id)))] : ids
    expect(order(await stored())).toEqual(order(shown))
    expect(await bodiesAt(core, bo, channel)).toEqual(
      expect.arrayContaining([`${uncontested} second`, `${contested} newer`]),
    )
    expect(await annAtCore('set-aside', '--json')).toContain(`stale, by ${by}`)
  }
})
