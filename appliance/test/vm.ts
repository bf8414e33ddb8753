/** One virtual machine of a test: QEMU without acceleration, its serial console kept, ended by its own process id. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createWriteStream, mkdirSync, type WriteStream } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePort } from '../../apps/node/test/free-ports.ts'
import { type Packet, packetsIn } from './capture.ts'
import { agentOf, formatOf, monitorOf, qemu, type VmOptions } from './vm-arguments.ts'
import type { LanPlug } from './vm-lan.ts'
import { startTpm } from './vm-tpm.ts'

const stopMs = 20_000
const menuSeconds = 20
const replySeconds = 1800
const stepMs = 250

/** A copy-on-write disk over `image`, `gib` GB large. */
export function overlayOf(image: string, to: string, gib = 4): string {
  execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', '-F', formatOf(image), '-b', image, to, `${gib}G`])
  return to
}

export class Vm implements AsyncDisposable {
  /** Of this host's loopback, leads to its HTTPS. */
  readonly port: number
  readonly #options: VmOptions
  #child: ChildProcess | null = null
  #tpm: ChildProcess | null = null
  #serial = ''
  #log: WriteStream | null = null
  #startedAt = 0
  #read = 0
  /** Where in it the machine was switched on last. */
  #switchedOn = 0
  /** One for each time it was switched on. */
  readonly #captures: string[] = []

  private constructor(options: VmOptions, port: number) {
    this.#options = options
    this.port = port
  }

  static async start(options: VmOptions): Promise<Vm> {
    const vm = new Vm(options, options.plug?.port ?? (await freePort()))
    await vm.#spawn()
    return vm
  }

  get name(): string {
    return this.#options.name
  }

  get disk(): string {
    return this.#options.disk
  }

  get plug(): LanPlug | undefined {
    return this.#options.plug
  }

  /** All that the serial console said. */
  get serial(): string {
    return this.#serial
  }

  /** What went through its network card since the test began. */
  get packets(): Packet[] {
    return this.#captures.flatMap(packetsIn)
  }

  get running(): boolean {
    return this.#child !== null && this.#child.exitCode === null && this.#child.signalCode === null
  }

  /** Seconds since the machine was switched on. */
  get seconds(): number {
    return (performance.now() - this.#startedAt) / 1000
  }

  async #spawn(): Promise<void> {
    const { name, folder } = this.#options
    mkdirSync(folder, { recursive: true })
    this.#tpm = await startTpm(this.#options)
    const capture = join(folder, `${name}-${this.#captures.length + 1}.pcap`)
    this.#captures.push(capture)
    const [program = '', ...args] = qemu(this.#options, { port: this.port, capture })
    this.#log = createWriteStream(join(folder, `${name}.serial`), { flags: 'a' })
    this.#startedAt = performance.now()
    // A test that is killed takes its machine along.
    const child = spawn('setpriv', ['--pdeathsig', 'KILL', program, ...args], {
      stdio: ['pipe', 'pipe', 'pipe'],
      // Its own share of the processors, as for nodes (apps/node/test/spawn-apart.ts).
      detached: true,
    })
    const take = (chunk: Buffer) => {
      this.#serial += chunk.toString('latin1')
      this.#log?.write(chunk)
    }
    child.stdout.on('data', take)
    child.stderr.on('data', take)
    child.stdin.on('error', () => {})
    this.#child = child
  }

  /**
   * Waits until the serial console says `pattern`, after what was waited for before.
   * @throws with the end of the console when it does not, or when the machine is off
   */
  async says(pattern: RegExp | string, seconds: number): Promise<RegExpMatchArray> {
    const wanted = typeof pattern === 'string' ? new RegExp(RegExp.escape(pattern)) : pattern
    const deadline = performance.now() + seconds * 1000
    for (;;) {
      const match = wanted.exec(this.#serial.slice(this.#read))
      if (match) {
        this.#read += match.index + match[0].length
        return match
      }
      if (!this.running || performance.now() > deadline)
        throw new Error(
          `the console of ${this.#options.name} did not say ${wanted} in ${seconds} s${this.running ? '' : ' (it is off)'}:\n${this.#serial.slice(-3000)}`,
        )
      await sleep(stepMs)
    }
  }

  /** Waits until the machine has found itself healthy since it was switched on, before or after whatever else it has said. */
  async untilHealthy(seconds: number): Promise<void> {
    const healthy = /HEALTH-OK/
    if (!healthy.test(this.#serial.slice(this.#switchedOn))) await this.says(healthy, seconds)
  }

  /** Types a line on the serial console. */
  type(line: string): void {
    this.#child?.stdin?.write(`${line}\r`)
  }

  /** Types a line, and waits for the console's reply. */
  answer(line: string, reply: RegExp | string): Promise<RegExpMatchArray> {
    this.type(line)
    return this.says(reply, replySeconds)
  }

  /** By the console's menu, which may come late. @throws when it stays on */
  async switchOff(seconds: number): Promise<void> {
    const child = this.#child
    if (!child || !this.running) return
    const gone = once(child, 'exit')
    const deadline = performance.now() + seconds * 1000
    for (let asked = false; !asked;) {
      this.type('2')
      asked = await this.says(/\[3\] Power off/, menuSeconds).then(
        () => true,
        (error: unknown) => {
          if (performance.now() > deadline) throw error
          return false
        },
      )
    }
    this.type('3')
    const stays = sleep(seconds * 1000, 'stays', { ref: false })
    if ((await Promise.race([gone, stays])) === 'stays')
      throw new Error(`${this.#options.name} did not switch itself off:\n${this.#serial.slice(-3000)}`)
  }

  /** Keeps disk and memory in its disk, for `powerOn({ snapshot })`. @throws with what QEMU said against it */
  async snapshot(name: string): Promise<void> {
    const output = await this.#monitor(`savevm ${name}`)
    if (output.includes('Error')) throw new Error(output.slice(output.indexOf('Error')))
  }

  /** Forwards a loopback port to `target` (address:port) in QEMU's user network, until the next power cut. */
  async forward(protocol: 'tcp' | 'udp', port: number, target: string): Promise<void> {
    const output = await this.#monitor(`hostfwd_add lan ${protocol}:127.0.0.1:${port}-${target}`)
    if (/could not|invalid/i.test(output)) throw new Error(`QEMU did not forward to ${target}: ${output}`)
  }

  async setLink(card: string, isUp: boolean): Promise<void> {
    await this.#monitor(`set_link ${card} ${isUp ? 'on' : 'off'}`)
  }

  /** Plugs in a stick, until the next power cut. Those of `sticks` have the ids usb0, usb1 and so on. */
  async plugIn(id: string, image: string): Promise<void> {
    await this.#monitor(`drive_add 0 if=none,id=${id}-drive,format=raw,file=${image}`)
    const output = await this.#monitor(`device_add usb-storage,id=${id},drive=${id}-drive,removable=on`)
    if (output.includes('Error')) throw new Error(output.slice(output.indexOf('Error')))
  }

  async eject(): Promise<void> {
    await this.#monitor('eject -f cdrom')
  }

  async unplug(id: string): Promise<void> {
    await this.#monitor(`device_del ${id}`)
  }

  /** Types digits and Enter on the keyboard. */
  async typeDigits(digits: string): Promise<void> {
    for (const key of [...digits, 'ret']) {
      await this.#monitor(`sendkey ${key} 1`)
      await sleep(stepMs)
    }
  }

  /** Calls the guest agent. @returns its reply; undefined if the machine went off instead */
  async agent(execute: string, input: object = {}) {
    const socket = connect(agentOf(this.#options))
    try {
      socket.write(`${JSON.stringify({ execute, arguments: input })}\n`)
      for await (const line of createInterface({ input: socket })) return JSON.parse(line)
    } finally {
      socket.destroy()
    }
  }

  /** Runs a command of QEMU's monitor. @returns its output */
  async #monitor(command: string): Promise<string> {
    const monitor = connect(monitorOf(this.#options))
    monitor.write(`${command}\n`)
    let output = ''
    for await (const chunk of monitor) {
      output += chunk
      // One prompt greets, the next one follows the command.
      if (output.split('(qemu)').length > 2) break
    }
    return output
  }

  /** Pulls the plug. */
  async powerCut(): Promise<void> {
    for (const child of [this.#child, this.#tpm]) {
      if (!child || child.exitCode !== null || child.signalCode !== null) continue
      child.kill('SIGKILL')
      await once(child, 'exit')
    }
  }

  /** Switches on again with the same disk; `changed` replaces options, such as sticks. */
  async powerOn(changed: Partial<VmOptions> = {}): Promise<void> {
    await this.powerCut()
    Object.assign(this.#options, changed)
    this.#read = this.#serial.length
    this.#switchedOn = this.#serial.length
    await this.#spawn()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const child = this.#child
    if (child && this.running) {
      const gone = new Promise<void>((resolve) => child.once('exit', () => resolve()))
      child.kill('SIGTERM')
      await Promise.race([gone, sleep(stopMs)])
    }
    await this.powerCut()
    this.#log?.end()
  }
}
