/** Writes Mattermost bulk exports for tests and benchmarks. */
import { createWriteStream } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { ZipFile } from 'yazl'

type Fields = Record<string, unknown>

/** The time of the first message, unless a test states one: 2021-03-01 08:00 UTC. */
export const exportStartsAt = Date.UTC(2021, 2, 1, 8)
const defaultTeam = 'plant'

/** A channel is written as `name` or `team/name`. */
function teamAndName(channel: string): [team: string, name: string] {
  const [first = '', second] = channel.split('/')
  return second === undefined ? [defaultTeam, first] : [first, second]
}

/** `fields` are those of the format, such as `create_at`, `replies` and `attachments`, and replace the defaults. */
export class ExportBuilder {
  private readonly lines: string[] = ['{"type":"version","version":1}']
  private readonly files = new Map<string, Buffer>()
  private nextAt = exportStartsAt

  raw(line: string): this {
    this.lines.push(line)
    return this
  }

  line(type: string, fields: Fields): this {
    return this.raw(JSON.stringify({ type, [type]: fields }))
  }

  team(name = defaultTeam, fields: Fields = {}): this {
    return this.line('team', { name, display_name: name, type: 'O', allow_open_invite: true, ...fields })
  }

  /** Public, unless `type` is `P`. */
  channel(channel: string, fields: Fields = {}): this {
    const [team, name] = teamAndName(channel)
    return this.line('channel', { team, name, display_name: name, type: 'O', header: '', ...fields })
  }

  /** @param channels the user's channels; a leading `!` makes the user the channel's administrator */
  user(username: string, channels: string[] = [], fields: Fields = {}): this {
    const teams = new Map<string, Fields[]>(channels.length === 0 ? [[defaultTeam, []]] : [])
    for (const channel of channels) {
      const [team, name] = teamAndName(channel.replace(/^!/, ''))
      const roles = channel.startsWith('!') ? 'channel_admin channel_user' : 'channel_user'
      teams.set(team, [...(teams.get(team) ?? []), { name, roles }])
    }
    return this.line('user', {
      username,
      email: `${username}@example.org`,
      roles: 'system_user',
      teams: [...teams].map(([name, joined]) => ({ name, roles: 'team_user', channels: joined })),
      ...fields,
    })
  }

  post(channel: string, user: string, message: string, fields: Fields = {}): this {
    const [team, name] = teamAndName(channel)
    return this.line('post', { team, channel: name, ...this.postFields(user, message), ...fields })
  }

  directChannel(members: string[], fields: Fields = {}): this {
    return this.line('direct_channel', { members, header: '', ...fields })
  }

  directPost(members: string[], user: string, message: string, fields: Fields = {}): this {
    return this.line('direct_post', {
      channel_members: members,
      ...this.postFields(user, message),
      ...fields,
    })
  }

  /** A file of the ZIP archive, which a post refers to with `attachments: [{ path }]`. */
  file(path: string, content: string | Buffer): this {
    this.files.set(`data/${path}`, Buffer.from(content))
    return this
  }

  jsonl(): string {
    return `${this.lines.join('\n')}\n`
  }

  async writeJsonl(path: string): Promise<string> {
    await writeFile(path, this.jsonl())
    return path
  }

  /** @param folder encloses all entries, as when somebody compresses a folder */
  async writeZip(path: string, { zip64 = false, compress = true, folder = '' } = {}): Promise<string> {
    const zip = new ZipFile()
    const options = { forceZip64Format: zip64, compress, mtime: new Date(exportStartsAt) }
    zip.addBuffer(Buffer.from(this.jsonl()), `${folder}import.jsonl`, options)
    for (const [name, content] of this.files) zip.addBuffer(content, folder + name, options)
    zip.end({ forceZip64Format: zip64, comment: '' })
    await pipeline(zip.outputStream, createWriteStream(path))
    return path
  }

  private postFields(user: string, message: string): Fields {
    const create_at = this.nextAt
    this.nextAt += 60_000
    return { user, message, create_at, reactions: null, replies: null }
  }
}

export interface LargeExport {
  /** With replies. */
  messages: number
  people?: number
  channels?: number
}

const words = 'pump valve shift pressure checked north tank level alarm handover filter crew'.split(' ')

/** Every 10th post has a reply and every 20th a reaction. Posts are not in time order, as in a real export. */
function* largeExport({ messages, people = 200, channels = 50 }: LargeExport): Generator<string> {
  const head = new ExportBuilder().team()
  const names = Array.from({ length: channels }, (_, index) => `channel-${index}`)
  for (const name of names) head.channel(name)
  for (let index = 0; index < people; index++) head.user(`user-${index}`, names)
  yield head.jsonl()
  const userOf = (number: number) => `user-${number % people}`
  const textOf = (number: number) =>
    `Message ${number}: ${Array.from({ length: 4 + (number % 17) }, (_, index) => words[(number * 7 + index * index) % words.length]).join(' ')}`
  let chunk = ''
  for (let number = 0, written = 0; written < messages; number++) {
    // A multiple of a prime that does not divide the count visits every time slot once.
    const create_at = exportStartsAt + ((number * 1_000_003) % messages) * 10_000
    const hasReply = number % 10 === 9 && written + 2 <= messages
    const post = {
      team: defaultTeam,
      channel: names[number % channels],
      user: userOf(number * 13),
      message: textOf(written),
      create_at,
      replies: hasReply
        ? [{ user: userOf(number), message: textOf(written + 1), create_at: create_at + 35_000 }]
        : null,
      reactions:
        number % 20 === 0
          ? [{ user: userOf(number + 1), emoji_name: '+1', create_at: create_at + 1000 }]
          : null,
    }
    written += hasReply ? 2 : 1
    chunk += `${JSON.stringify({ type: 'post', post })}\n`
    if (chunk.length < 65_536) continue
    yield chunk
    chunk = ''
  }
  yield chunk
}

/** Writes a JSONL file, or a ZIP archive if the path ends in `.zip`, in constant memory. */
export async function writeLargeExport(path: string, size: LargeExport): Promise<string> {
  const lines = Readable.from(largeExport(size), { objectMode: false })
  if (path.endsWith('.zip')) {
    const zip = new ZipFile()
    zip.addReadStream(lines, 'import.jsonl')
    zip.end()
    await pipeline(zip.outputStream, createWriteStream(path))
  } else await pipeline(lines, createWriteStream(path))
  return path
}
