/** Playwright drives only its own builds of Firefox and WebKit, so Debian's are driven through this interface. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'

export interface Driver {
  goto(url: string): Promise<unknown>
  /** Evaluates an expression, and awaits it. The result must be a primitive. */
  evaluate(expression: string): Promise<unknown>
  click(x: number, y: number): Promise<unknown>
  /** Presses keys; `\n` is Enter. */
  type(text: string): Promise<unknown>
  attach(selector: string, path: string): Promise<unknown>
}

export interface LaunchOptions {
  /** An empty folder for the profile. */
  folder: string
  caFile: string
  cleanup: AsyncDisposableStack
}

/** Real input events, as the actions of WebDriver and WebDriver BiDi. */
export const inputBy = (
  perform: (actions: object[]) => Promise<unknown>,
): Pick<Driver, 'click' | 'type'> => ({
  click: (x, y) =>
    perform([
      {
        type: 'pointer',
        id: 'mouse',
        actions: [
          { type: 'pointerMove', x, y },
          { type: 'pointerDown', button: 0 },
          { type: 'pointerUp', button: 0 },
        ],
      },
    ]),
  type: (text) =>
    perform([
      {
        type: 'key',
        id: 'keyboard',
        actions: [...text.replaceAll('\n', '\ue006')].flatMap((value) => [
          { type: 'keyDown', value },
          { type: 'keyUp', value },
        ]),
      },
    ]),
})

/** Starts a program in a process group of its own, which `cleanup` ends. */
export async function startProgram(
  command: string,
  args: string[],
  { folder, cleanup }: LaunchOptions,
): Promise<void> {
  const env = { PATH: process.env.PATH, HOME: folder, TMPDIR: folder, LANG: 'C.UTF-8', NO_AT_BRIDGE: '1' }
  const child = spawn(command, args, { env, detached: true, stdio: 'ignore' })
  await once(child, 'spawn')
  const exited = once(child, 'exit')
  cleanup.defer(async () => {
    if (child.pid && child.exitCode === null && child.signalCode === null) process.kill(-child.pid, 'SIGTERM')
    await exited
  })
}
