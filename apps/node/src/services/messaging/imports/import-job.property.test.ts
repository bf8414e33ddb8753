/** Changes a model of a Mattermost server at random, and imports its export after each round of changes. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { cases } from '../../../../test/effort.ts'
import { ExportBuilder, exportStartsAt } from '../../../../test/import/export-builder.ts'
import { seedOr } from '../../../../test/seed.ts'
import { TestFacility } from './import-fixture.ts'

interface User {
  /** Also the name in Holdfast. */
  firstName: string
  name: string
  isInTeam: boolean
  isDeactivated: boolean
}
interface Room {
  /** Null for a direct conversation. */
  url: string | null
  isPublic: boolean
  isArchived: boolean
  members: Set<User>
}
interface Post {
  room: Room
  author: User
  text: string
  at: number
  editedAt: number
  root: Post | undefined
  reactions: Set<User>
}

class Server {
  isTeamOpen = false
  readonly users: User[] = []
  readonly rooms: Room[] = []
  posts: Post[] = []
  /** Lines that are skipped, with the number of their messages. */
  readonly faults: [line: object | string, messages: number][] = []
  /** They stay, because a rename is recognized by an unchanged message. */
  readonly anchors = new Set<Post>()
  clock = exportStartsAt
  #serial = 0

  constructor() {
    const users = [0, 1, 2].map(() => this.addUser(true))
    const [a, b] = users as [User, User]
    for (const isPublic of [true, false])
      this.rooms.push({ url: this.word(), isPublic, isArchived: false, members: new Set(users) })
    for (const members of [[a, b], users])
      this.rooms.push({ url: null, isPublic: false, isArchived: false, members: new Set(members) })
    for (const room of this.rooms) for (const user of room.members) this.anchors.add(this.post(room, user))
  }

  word = (): string => `w${'abcdefghkp'[this.#serial % 10]}${this.#serial++}`

  addUser(isInTeam: boolean): User {
    const name = this.word()
    const user = { firstName: name, name, isInTeam, isDeactivated: false }
    this.users.push(user)
    return user
  }

  post(room: Room, author: User, root?: Post, at = ++this.clock): Post {
    const post = { room, author, text: this.word(), at, editedAt: 0, root, reactions: new Set<User>() }
    this.posts.push(post)
    return post
  }

  mayRead(user: User, { isPublic, members }: Room): boolean {
    return !user.isDeactivated && (members.has(user) || (isPublic && (this.isTeamOpen || user.isInTeam)))
  }

  export(): ExportBuilder {
    const builder = new ExportBuilder().team('plant', { allow_open_invite: this.isTeamOpen })
    for (const { url, isPublic, isArchived } of this.rooms)
      if (url) builder.channel(url, { type: isPublic ? 'O' : 'P', deleted_at: isArchived ? 1 : 0 })
    for (const user of this.users) {
      const urls = this.rooms.flatMap(({ url, members }) => (url && members.has(user) ? url : []))
      builder.user(user.name, urls, {
        delete_at: Number(user.isDeactivated),
        ...(!user.isInTeam && { teams: null }),
      })
    }
    for (const [line] of this.faults) builder.raw(typeof line === 'string' ? line : JSON.stringify(line))
    const fields = ({ author, text, at, editedAt, reactions }: Post) => ({
      ...{ user: author.name, message: text, create_at: at, edit_at: editedAt },
      reactions: [...reactions].map(({ name }) => ({ user: name, emoji_name: '+1', create_at: at })),
    })
    for (const post of this.posts.filter(({ root }) => root === undefined)) {
      const { url, members } = post.room
      const thread = { ...fields(post), replies: this.posts.filter(({ root }) => root === post).map(fields) }
      if (url) builder.post(url, '', '', thread)
      else
        builder.directPost(
          [...members].map(({ name }) => name),
          '',
          '',
          thread,
        )
    }
    return builder
  }
}

interface Picked {
  user: User
  channel: Room
  post: Post
}

const changes: Record<string, (server: Server, picked: Picked) => unknown> = {
  post: (server, { post }) => server.post(post.room, post.author),
  reply: (server, { post }) => server.post(post.room, post.author, post.root ?? post),
  'same millisecond': (server, { post }) =>
    server.post(post.room, post.author, post.root, post.at) && server.posts.reverse(),
  edit: (server, { post }) =>
    server.anchors.has(post) || Object.assign(post, { text: server.word(), editedAt: ++server.clock }),
  delete: (server, { post }) => {
    if (!server.anchors.has(post))
      server.posts = server.posts.filter((each) => each !== post && each.root !== post)
  },
  react: (_, { post }) => post.reactions.add(post.author),
  'new user': (server) => server.addUser(true),
  'new user without a team': (server) => server.addUser(false),
  'rename user': (server, { user }) =>
    server.users.indexOf(user) < 3 && Object.assign(user, { name: server.word() }),
  deactivate: (_, { user }) => Object.assign(user, { isDeactivated: true }),
  'leave team': (server, { user }) => {
    user.isInTeam = false
    for (const { url, members } of server.rooms) if (url) members.delete(user)
  },
  'join or leave': (_, { user, channel }) =>
    channel.members.delete(user) || (user.isInTeam && channel.members.add(user)),
  'open or close team': (server) => Object.assign(server, { isTeamOpen: !server.isTeamOpen }),
  'public or private': (_, { channel }) => Object.assign(channel, { isPublic: !channel.isPublic }),
  archive: (_, { channel }) => Object.assign(channel, { isArchived: true }),
  'rename channel': (server, { channel }) => Object.assign(channel, { url: server.word() }),
  'unreadable line': ({ faults }) => faults.push(['{"type":"direct_post","dir', 1]),
  'invalid post': ({ faults }) => faults.push([{ type: 'post', post: { replies: [{}] } }, 2]),
  'unknown channel': ({ faults }) =>
    faults.push([{ type: 'post', post: { team: 'plant', channel: 'gone', replies: [{}, {}] } }, 3]),
  'system message, empty and invalid replies': ({ faults, clock }) => {
    const message = { user: 'system', create_at: clock }
    const post = { ...message, type: 'system_x', channel_members: ['system'], replies: [message, null] }
    faults.push([{ type: 'direct_post', direct_post: post }, 3])
  },
}

const names = Object.keys(changes)
const change = fc.tuple(fc.constantFrom(...names, 'post', 'post', 'reply', 'edit'), fc.nat(99), fc.nat(99))
const round = fc.record({
  steps: fc.array(change, { maxLength: 10, size: 'max' }),
  cancelAt: fc.option(fc.nat(4)),
  isResumed: fc.boolean(),
})

test('every message is counted, stored once, and new only to those who could read it in the source', async () => {
  await fc.assert(
    fc.property(fc.array(round, { minLength: 2, maxLength: 4 }), async (rounds) => {
      using facility = new TestFacility()
      const server = new Server()
      for (const [number, { steps, cancelAt, isResumed }] of rounds.entries()) {
        const renames = new Set<string>()
        for (const [name, a, b] of steps) {
          // A rename needs a known author or channel as evidence.
          if (name.startsWith('rename') && (number === 0 || renames.has(name))) continue
          renames.add(name)
          const { users, rooms, posts } = server
          const picked = {
            user: users[a % users.length],
            channel: rooms[b % 2],
            post: posts.at(-1 - (a % posts.length)),
          }
          changes[name]?.(server, picked as Picked)
        }
        const skipped = server.faults.reduce((sum, [, messages]) => sum + messages, 0)
        const total = server.posts.length + skipped
        const run = async (options = {}) => {
          const result = await facility.import(server.export(), options)
          const { messages } = result
          const explained = messages.reasons.reduce((sum, { count }) => sum + count, 0)
          expect([messages.total, messages.added + messages.existing + explained]).toEqual([total, total])
          expect(messages.skipped).toBe(explained)
          if (result.isComplete) expect(explained).toBe(skipped)
          return result
        }

        const before = facility.messages()
        const planned = await run({ dryRun: true })
        expect(facility.messages()).toEqual(before)
        let done = await run({ cancelAt })
        let added = done.messages.added
        expect(facility.messages().length).toBe(before.length + added)
        if (!done.isComplete) {
          done = await run(isResumed ? { baseline: done.baseline } : {})
          added = done.messages.added + (isResumed ? 0 : added)
        } else expect(done).toEqual(planned)
        const after = facility.messages()
        expect([added, after.length - before.length]).toEqual(Array(2).fill(planned.messages.added))

        for (const { text, author, room } of server.posts) {
          const copies = after.filter(({ body }) => body === text)
          expect(copies.map((copy) => copy.author)).toEqual([author.firstName])
          if (before.some(({ body }) => body === text)) continue
          const readers = server.users.filter(({ firstName }) => copies[0]?.readers.includes(firstName))
          expect(readers.filter((user) => !server.mayRead(user, room))).toEqual([])
        }
        const { counts } = await run()
        expect([counts.messages.added, counts.reactions.added, facility.messages()]).toEqual([0, 0, after])
      }
    }),
    { seed: seedOr(44), numRuns: cases(100, 15) },
  )
}, 600_000)
