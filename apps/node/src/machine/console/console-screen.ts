import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface, type Interface } from 'node:readline/promises'
import type { Readable, Writable } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'
import { wallTimeText } from '@holdfast/api/contract/date-text'
import { printable } from '@holdfast/api/contract/printable'
import { syncFolder } from '../../platform/files.ts'
import { giveProof } from '../../trust/local-proof.ts'
import { LocalNode } from '../local-node.ts'
import { setClockAtMachine, timeServerState, typedTime } from '../machine-clock.ts'
import { networkDialogue } from '../network/network-dialogue.ts'
import type { AppliancePaths } from '../paths.ts'
import { type RunTool, runTool } from '../tools.ts'
import { Slots } from '../update/rauc.ts'
import { type MachineFacts, screenLines } from './console-view.ts'
import type { Dialogue } from './dialogue.ts'
import { hasDiskKey } from './disk-key.ts'
import { goOnAlone } from './lost-majority.ts'
import { factsReader, type ReadFacts } from './machine-facts.ts'
import { setUpAgain } from './rejoin.ts'

const refreshMs = 3_000
const clear = '\x1b[2J\x1b[H'
const resetWord = 'ERASE'
const ownerWord = 'OWNER'
/** In a cluster the code has to reach most nodes first. */
const codePatienceMs = 30_000
/** Most lines of a check, so that they fit on the screen. */
const maxCheckLines = 40
const defaultLockAfterMs = 5 * 60_000

class IdleError extends Error {}

/** An entry of the menu that belongs to another part of the program. */
export interface ConsoleAction {
  key: string
  title: string
  run: (dialogue: Dialogue) => Promise<void>
}

interface ScreenOptions {
  run?: RunTool
  facts?: ReadFacts
  more?: readonly ConsoleAction[]
  /** The terminal's device, if it is a serial port. Hypervisors log those, so keys are not echoed there. */
  serialPort?: string | null
  /** A recovery function returns to the menu after this time without an answer. */
  lockAfterMs?: number
}

/**
 * The screen of the machine's own console. It offers only what needs somebody at the machine, and no way to a shell.
 * Anyone who can press these keys can also pull the disk, so only an encrypted machine asks for a key.
 */
export class ConsoleScreen {
  readonly #paths: AppliancePaths
  readonly #node: LocalNode
  readonly #output: Writable
  readonly #lines: Interface
  readonly #run: RunTool
  readonly #more: readonly ConsoleAction[]
  readonly #facts: ReadFacts
  readonly #serialPort: string | null
  readonly #lockAfterMs: number
  #isRecovering = false
  #shown = ''
  #hint = ''
  #busy = false

  constructor(
    paths: AppliancePaths,
    input: Readable,
    output: Writable,
    {
      run = runTool,
      more = [],
      facts = factsReader(paths),
      serialPort = null,
      lockAfterMs = defaultLockAfterMs,
    }: ScreenOptions = {},
  ) {
    this.#paths = paths
    this.#node = new LocalNode(paths)
    this.#output = output
    this.#run = run
    this.#more = more
    this.#facts = facts
    this.#serialPort = serialPort
    this.#lockAfterMs = lockAfterMs
    this.#lines = createInterface({ input, output, terminal: false })
  }

  async run(): Promise<void> {
    this.#lines.on('line', (line) => {
      if (!this.#busy) void this.#choose(line.trim())
    })
    const ended = new Promise<void>((resolve) => this.#lines.once('close', resolve))
    let open = true
    void ended.then(() => {
      open = false
    })
    while (open) {
      if (!this.#busy) this.#show(await this.#facts())
      await Promise.race([sleep(refreshMs), ended])
    }
  }

  #show(facts: MachineFacts): void {
    const text = screenLines(facts, this.#more).join('\r\n')
    if (this.#busy || text === this.#shown) return
    this.#shown = text
    this.#output.write(`${clear}${text}\r\n\r\n${this.#hint}  Type a number, then press Enter: `)
  }

  #redraw(): void {
    this.#shown = ''
  }

  async #choose(key: string): Promise<void> {
    const actions: Record<string, () => Promise<void>> = {
      1: () => this.#network(),
      2: () => this.#restart(),
      3: () => this.#recover(),
      4: () => this.#factoryReset(),
      6: () => this.#clock(),
    }
    for (const each of this.#more) actions[each.key] = () => each.run(this.#dialogue)
    const action = actions[key]
    this.#hint = action || key === '' ? '' : '  That number is not in the menu.\r\n'
    if (!action) return this.#redraw()
    this.#busy = true
    try {
      await action()
    } catch (error) {
      this.#isRecovering = false
      if (error instanceof IdleError) this.#output.write(clear)
      else await this.#tell(`Failed: ${(error as Error).message}`)
    } finally {
      this.#isRecovering = false
      this.#busy = false
      this.#redraw()
    }
  }

  async #network(): Promise<void> {
    const timeServer = await timeServerState(this.#run, Date.now())
    await networkDialogue({ paths: this.#paths, run: this.#run, dialogue: this.#dialogue, timeServer })
  }

  async #clock(): Promise<void> {
    const now = wallTimeText(Date.now(), 'UTC')
    const typed = await this.#ask(
      `The clock shows ${now} UTC.\r\nDate and time in UTC, such as ${now}, or Enter to keep it`,
    )
    if (typed === '') return
    const at = typedTime(typed)
    if (at === null) return await this.#tell(`Enter the date and time as YYYY-MM-DD HH:MM, such as ${now}.`)
    // The node believes it at once, so a mistyped year would delete messages.
    const day = new Date(at).toUTCString().slice(0, 16)
    const sure = await this.#ask(
      `Is today ${day}?\r\nRetention permanently deletes old messages based on this date.\r\nType yes to set the clock`,
    )
    if (sure.toLowerCase() !== 'yes') return await this.#tell('The clock was not set.')
    await setClockAtMachine(this.#paths, at, this.#run)
    await this.#tell(`The clock is set to ${wallTimeText(at, 'UTC')} UTC.`)
  }

  async #restart(): Promise<void> {
    const choice = await this.#ask('Restart: [1] Node   [2] Machine   [3] Power off   Enter: back')
    const commands: Record<string, string[]> = {
      1: ['--no-block', 'restart', 'holdfast.service'],
      2: ['--no-block', 'reboot'],
      3: ['--no-block', 'poweroff'],
    }
    const command = commands[choice]
    if (!command) return
    await this.#run('systemctl', command)
    await this.#tell(choice === '3' ? 'Powering off.' : 'Restarting.')
  }

  async #recover(): Promise<void> {
    const choice = await this.#ask(
      'Recover: [1] Check this machine        [2] Show recent logs\r\n         [3] An owner cannot sign in   [4] Loss of quorum\r\n         [5] Rejoin or restore         Enter: back',
    )
    if (choice === '1') await this.#check()
    this.#isRecovering = true
    if (!['2', '3', '4', '5'].includes(choice) || !(await hasDiskKey(this.#paths, this.#run, this.#dialogue)))
      return
    this.#output.write(clear)
    if (choice === '3') await this.#ownerCode()
    if (choice === '4') await goOnAlone({ node: this.#node, dataDir: this.#paths.node }, this.#dialogue)
    if (choice === '5') await setUpAgain({ dataDir: this.#paths.node, run: this.#run }, this.#dialogue)
    if (choice === '2') {
      const log = await this.#run('journalctl', [
        '-u',
        'holdfast*',
        '-n',
        String(maxCheckLines),
        '--no-pager',
        '-o',
        'short',
        '--no-hostname',
      ])
      await this.#tell(log)
    }
  }

  /** For an owner who lost the password and the recovery kit. Typing the word at the machine is the confirmation. */
  async #ownerCode(): Promise<void> {
    const word = await this.#ask(
      `This creates a recovery code for an owner who lost their password and recovery\r\ncodes, and invalidates those codes.\r\nThe audit log records it, and all administrators see an alert.\r\nType ${ownerWord} to continue, or press Enter to cancel`,
    )
    if (word !== ownerWord) return
    const name = await this.#ask("Owner's login name, or Enter if there is only one owner")
    const proof = await giveProof(this.#paths.node)
    const input = name === '' ? { proof } : { proof, name }
    const made = (await this.#node.mutate('local.ownerCode', input, codePatienceMs)) as {
      owner: string
      code: string
    }
    await this.#tell(
      `Recovery code for ${made.owner}:  ${made.code}\nIt works once: choose "Use a recovery code" on the sign-in page.\nThen renew the recovery kit.`,
    )
  }

  async #check(): Promise<void> {
    this.#output.write('Checking. This takes a few seconds.\r\n')
    const report = await this.#run('/usr/bin/holdfast', [
      'doctor',
      '--data',
      this.#paths.node,
      '--port',
      '443',
    ]).catch((error: { output?: string; message: string }) => error.output ?? error.message)
    await this.#tell(report.split('\n').slice(0, maxCheckLines).join('\n'))
  }

  async #factoryReset(): Promise<void> {
    const word = await this.#ask(
      `Factory reset deletes every message, person, key and log on this machine.\r\nThe network settings return to DHCP. This cannot be undone.\r\nTraces may remain on the disk: destroy or overwrite it before disposal.\r\nType ${resetWord} to continue, or press Enter to cancel`,
    )
    if (word !== resetWord) return
    await this.#run('systemctl', ['stop', 'holdfast.service'])
    // The other slot may hold a version that cannot unlock the newly encrypted disk.
    await new Slots(this.#run).giveUpOther().catch(() => {})
    // The initial file system erases the partition at the next start, when nothing uses it.
    writeFileSync(join(this.#paths.data, 'factory-reset'), '')
    await syncFolder(this.#paths.data)
    await this.#run('systemctl', ['--no-block', 'reboot'])
    await this.#tell('The machine is restarting and will erase all data.')
  }

  readonly #dialogue: Dialogue = {
    ask: (question, options) => {
      const text = printable(question).replaceAll('\n', '\r\n')
      return options?.isSecret ? this.#askSecret(text) : this.#ask(text)
    },
    tell: (text) => this.#tell(text),
    write: (line) => void this.#output.write(`${printable(line)}\r\n`),
  }

  async #ask(question: string): Promise<string> {
    const signal = this.#isRecovering ? AbortSignal.timeout(this.#lockAfterMs) : undefined
    try {
      return (await this.#lines.question(`\r\n${question}: `, { signal })).trim()
    } catch (error) {
      throw signal?.aborted ? new IdleError() : error
    }
  }

  async #askSecret(question: string): Promise<string> {
    const port = this.#serialPort
    if (port === null) return await this.#ask(question)
    await this.#run('stty', ['-F', port, '-echo', 'echonl'])
    try {
      return await this.#ask(`${question} (not shown)`)
    } finally {
      await this.#run('stty', ['-F', port, 'echo', '-echonl'])
    }
  }

  /** Text from elsewhere, such as a log line, must not contain terminal escapes. */
  async #tell(text: string): Promise<void> {
    const lines = printable(text.replaceAll('\r\n', '\n')).replaceAll('\n', '\r\n')
    this.#output.write(`\r\n${lines}\r\n`)
    await this.#ask('Press Enter to continue')
  }
}
