/** The subscribe protocol against the real ntfy client and server. */
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { freePort } from '../free-ports.ts'
import { eventually } from '../harness.ts'
import { basic, type NtfyEvent, ntfyProgram, Phone, parseEvents } from '../pager-client.ts'
import { sharedFacility } from '../shared-facility.ts'
import { caFile, tempFolder } from '../terminal.ts'

describe('the ntfy program', () => {
  const shared = sharedFacility()

  async function setUp() {
    const { node } = shared
    const person = await node.newPerson()
    const channel = await node.newChannel([person])
    const pager = await person.api.pagers.add.mutate({ name: 'Phone' })
    await node.owner.api.devices.approve.mutate({ id: pager.id })
    const post = (body: string) =>
      node.owner.api.messages.post.mutate({ channel, text: body, priority: 'urgent' })
    return { node, pager, post }
  }

  test('its client subscribes, polls, resumes and reports a wrong password', async () => {
    const { node, pager, post } = await setUp()
    const client = ntfyProgram('subscribe', `default-host: ${node.url}\n`, { SSL_CERT_FILE: caFile(node) })
    const url = `${node.url}/${pager.topic}`
    const login = ['--user', `${pager.user}:${pager.password}`]
    const live = client.start(...login, '--since', 'all', url)
    await live.until(({ title }) => title === 'Holdfast')
    await post('first')
    const first = await live.until('first')
    await post('second')
    const poll = async (...args: string[]) =>
      parseEvents(await client.run(...login, '--poll', ...args, url)).map(({ message }) => message)
    expect(await poll()).toEqual([expect.stringContaining('connected'), 'first', 'second'])
    expect(await poll('--since', first.id)).toEqual(['second'])
    await expect(client.run('--user', `${pager.user}:wrong`, '--poll', url)).rejects.toThrow('"code":40101')
  })

  test('its server answers the same requests with the same statuses, types and fields', async () => {
    const { node, pager, post } = await setUp()
    const port = await freePort()
    const url = `http://127.0.0.1:${port}`
    const config = `listen-http: 127.0.0.1:${port}\nauth-file: ${join(tempFolder(), 'user.db')}\nauth-default-access: deny-all\n`
    ntfyProgram('serve', config).start()
    const reference = new Phone({ url }, pager)
    await eventually('ntfy listens', () => reference.get('/v1/health', {}).catch(() => null))
    await ntfyProgram('user', config, { NTFY_PASSWORD: pager.password }).run('add', pager.user)
    await ntfyProgram('access', config).run(pager.user, pager.topic, 'read-write')
    const own = new Phone(node, pager)
    const login = basic(pager.user, pager.password)
    const live = await Promise.all([own.stream(), reference.stream()])
    const sockets = await Promise.all([own.socket(), reference.socket()])
    await post('Fire')
    const headers = { ...login, title: 'Title', priority: '5', click: url, 'x-sequence-id': 'first' }
    await fetch(`${url}/${pager.topic}`, { method: 'POST', body: 'Fire', headers })

    // ntfy's `expires` and `link` describe its cache and its manual.
    const shape = ({ expires: _, link: __, ...fields }: Record<string, unknown>) =>
      Object.fromEntries(
        Object.entries(fields).map(([name, value]) => [
          name,
          ['code', 'http', 'event', 'topic', 'success'].includes(name) ? value : typeof value,
        ]),
      )
    const shapes = (events: NtfyEvent[]) => events.map((event) => shape({ ...event }))
    for (const [ours, theirs] of [live, sockets]) {
      await Promise.all([ours.until('Fire'), theirs.until('Fire')])
      expect(shapes(ours.events.filter(({ title }) => title !== 'Holdfast'))).toEqual(shapes(theirs.events))
    }
    expect(live[0].type).toBe(live[1].type)

    const requests: [string, Record<string, string>][] = [
      ['/TOPIC/auth', login],
      ['/TOPIC/auth', {}],
      ['/TOPIC/auth', basic(pager.user, 'wrong')],
      ['/TOPIC/auth', basic('nobody', 'wrong')],
      ['/TOPIC/auth', { authorization: 'Bearer wrong' }],
      ['/pager-other/auth', login],
      ['/TOPIC/json', {}],
      ['/TOPIC/json', basic(pager.user, 'wrong')],
      ['/TOPIC,pager-other/json', login],
      ['/TOPIC,TOPIC/json?poll=1&since=none', login],
      ['/TOPIC/json?poll=1', login],
      ['/TOPIC/json?poll=1&since=all', login],
      ['/TOPIC/json?poll=1&since=none', login],
      ['/TOPIC/json?poll=1&since=latest', login],
      ['/TOPIC/json?poll=1&since=1h30m', login],
      ['/TOPIC/json?poll=1&since=1000', login],
      ['/TOPIC/json?poll=1&since=99999999999', login],
      ['/TOPIC/json?poll=1&since=zzzzzzzzzzzz', login],
      ['/TOPIC/json?po=yes&si=all', login],
      ['/TOPIC/json', { ...login, 'x-poll': '1', 'x-since': 'none' }],
      ['/TOPIC/json?poll=1&since=soon', login],
      ['/TOPIC/ws', login],
    ]
    for (const [path, sent] of requests) {
      const [ours, theirs] = await Promise.all(
        [own, reference].map(async (phone) => {
          const { status, type, body } = await phone.get(path, sent)
          // Only Holdfast has a welcome message.
          return { status, type, last: shapes(parseEvents(body).slice(-1)) }
        }),
      )
      expect.soft(ours, `${path} ${Object.keys(sent)}`).toEqual(theirs)
    }
  })
})
