/** Audit events reach Debian's rsyslogd without a gap, and can be exported as CSV. */
import { expect, test } from 'vitest'
import { eventually, ownerName, startNode } from '../harness.ts'
import { caughtUp, exported, serverCertificate, startRsyslog } from '../log-server.ts'
import { terminal } from '../terminal.ts'

test('events survive a killed rsyslogd and a node restart', async () => {
  await using node = await startNode()
  const [rsyslog, run] = await Promise.all([startRsyslog(), terminal(node, ownerName)])
  const api = () => node.api(node.owner.token)
  const address = `localhost:${rsyslog.server.port}`
  await node.login('jürgen', 'wrong-password').catch(() => {})
  await run('audit', 'forward', 'set', address, '--ca', rsyslog.caFile, '--start', 'beginning')
  const { position } = await caughtUp(api())
  const events = (await api().audit.exportEvents.query({ limit: position })).rows
  expect(events.map(({ action }) => action)).toContain('audit.forwarding-set')
  expect(rsyslog.parsed().slice(0, position)).toEqual(
    events.map(({ seq, action, actor, actorName, outcome, hash }) => ({
      seq: String(seq),
      action,
      actor,
      actorname: actorName,
      outcome,
      hash,
    })),
  )

  await api().groups.create.mutate({ name: 'during-the-kill' })
  await eventually('a batch is in flight', async () => rsyslog.lines().length > position)
  await rsyslog.kill()
  await api().groups.create.mutate({ name: 'during-the-outage' })
  await eventually('the outage is reported', async () => (await api().auditForwarding.status.query()).failure)
  await node.restart()
  await api().groups.create.mutate({ name: 'after-the-restart' })
  await rsyslog.start()
  const last = await caughtUp(api())
  expect([...new Set(rsyslog.lines())].slice(0, last.position)).toEqual(
    await exported(api(), 1, last.position),
  )
  expect(rsyslog.parsed().filter(({ seq }) => seq === '1')).toHaveLength(1)
  expect(await run.json('audit', 'forward', 'show')).toMatchObject([
    { server: rsyslog.server, failure: null },
  ])

  const officer = await node.newPerson({ role: 'security' })
  await officer.api.ownership.takeOver.mutate({ ids: ['audit-forwarding'] })
  await api().people.suspend.mutate({ id: officer.id })
  await api().people.add.mutate({ name: 'during-the-pause' })
  await eventually('the pause is reported', async () =>
    (await api().alerts.list.query()).alerts.some(({ code }) => code.startsWith('needs-owner')),
  )
  expect(rsyslog.lines().join()).not.toContain('during-the-pause')
  await api().ownership.takeOver.mutate({ ids: ['audit-forwarding'] })
  await eventually('the backlog arrives', async () => rsyslog.lines().join().includes('during-the-pause'))

  const untrusted = await run.result('audit', 'forward', 'test', '--ca', serverCertificate().caFile, '--json')
  expect([untrusted.code, JSON.parse(untrusted.out).problem.code]).toEqual([1, 'unknown-ca'])
  const { server } = await startRsyslog(-1)
  expect((await api().auditForwarding.test.mutate({ server })).problem).toEqual({
    code: 'expired',
    message: expect.stringMatching(/expired at [\d :-]+ UTC; the node’s time is [\d :-]+ UTC/),
    text: expect.objectContaining({ id: expect.stringContaining('{0} expired at {1}') }),
  })
  const damaged = { ...server, ca: server.ca.slice(0, 200) }
  await expect(api().auditForwarding.test.mutate({ server: damaged })).rejects.toThrow(/damaged/)

  expect(await run.json('audit', 'forward', 'remove')).toMatchObject([{ server: null }])
  await eventually('the log server learns of its removal', async () =>
    rsyslog.parsed().some(({ action }) => action === 'audit.forwarding-removed'),
  )

  const csv = (await run('audit', 'export', '--format', 'csv', '--action', 'group.')).trimEnd().split('\r\n')
  expect(csv).toEqual([
    expect.stringMatching(/^\ufeff?seq,time,actor,actorName,action,target,outcome,remote,detail,hash$/),
    ...['kill', 'outage', 'restart'].map((word) =>
      expect.stringMatching(`,olga,group.created,.*-the-${word}""`),
    ),
  ])
  const page = await api().audit.exportEvents.query({ action: 'group.', limit: 2 })
  expect(await api().audit.exportEvents.query({ action: 'group.', cursor: page.nextCursor })).toMatchObject({
    rows: [{ detail: { name: 'after-the-restart' } }],
    nextCursor: null,
  })
  await expect(run('audit', 'export', '--action', 'group.')).rejects.toThrow(/--format csv/)
}, 120_000)
