/** Mail from swaks to a node whose files service runs in a worker process, and to its edge node. */
import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { services } from '../../src/config/config.ts'
import { startEdge } from '../edge-harness.ts'
import { ask } from '../file-client.ts'
import { freePorts } from '../free-ports.ts'
import { eventually, startNode } from '../harness.ts'
import { Daemon } from '../node-process.ts'
import { tempFolder } from '../terminal.ts'

test('attachments reach the worker process, and no text waits while it is down', async () => {
  const [corePort = '', edgePort = ''] = (await freePorts(2)).map(String)
  await using core = await startNode({
    env: {
      HOLDFAST_SERVICES: services.filter((name) => name !== 'files').join(),
      HOLDFAST_SMTP_PORT: corePort,
    },
  })
  const { api } = core.owner
  const channel = await core.newChannel([])
  await api.tokens.create.mutate({
    name: 'camera',
    channels: [channel],
    can: ['device'],
    networks: ['127.0.0.1'],
  })
  await api.settings.update.mutate({
    version: (await api.settings.get.query()).version,
    refusedFileTypes: 'exe',
  })
  await using _edge = await startEdge(core, { channels: [channel], flags: ['--smtp-port', edgePort] })
  const folder = tempFolder()
  const contents: Record<string, Buffer> = {
    'a.exe': randomBytes(600_000),
    'photo.jpg': randomBytes(1_200_000),
    'icon.png': randomBytes(100),
  }
  for (const [name, content] of Object.entries(contents)) writeFileSync(join(folder, name), content)
  const mail = (port: string, subject: string, names = Object.keys(contents)) =>
    promisify(execFile)('swaks', [
      ...['--suppress-data', '--server', `127.0.0.1:${port}`, '--from', 'camera', '--to', 'alarms'],
      ...[
        '--header',
        `Subject: ${subject}`,
        ...names.flatMap((name) => ['--attach', `@${join(folder, name)}`]),
      ],
    ])
  const posted = (start: string) =>
    eventually(start, async () =>
      (await api.messages.page.query({ channel })).entries.find(({ body }) => body.startsWith(start)),
    )

  await mail(corePort, 'Gate')
  await mail(edgePort, 'Pier')
  await mail(edgePort, 'Tamper', [])
  for (const subject of ['Gate', 'Pier', 'Tamper']) await posted(subject)

  const worker = new Daemon(core.dataDir, ['--port', '0'], { env: { HOLDFAST_SERVICES: 'files' } })
  await using _worker = { [Symbol.asyncDispose]: async () => void (await worker.end('SIGKILL')) }
  await worker.started()
  for (const subject of ['Gate', 'Pier']) {
    const { body, files = [] } = await posted(`Attachments of: ${subject}`)
    expect(body).toContain('Attachment a.exe was not stored.')
    expect(files.map(({ name }) => name)).toEqual(['photo.jpg', 'icon.png'])
    for (const { id, name } of files)
      expect((await ask(core, core.owner, `/files/${id}`))?.body.equals(contents[name] as Buffer)).toBe(true)
  }
})
