/** Passwords and confirmations. They never come from the command line, where every user of the machine can read them. */
import { createInterface } from 'node:readline'
import { Writable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { readText, unicodeText } from '../platform/unicode-text.ts'
import { CommandError, UsageError } from './errors.ts'
import { forTerminal, note, prompt } from './output.ts'

/** Largest password file; a larger one is some other file. */
const maxSecretBytes = 4096

/** Standard input as text, for `-` in place of a file or text. */
export async function readStdin(): Promise<string> {
  return unicodeText(await buffer(process.stdin), 'standard input')
}

/**
 * A password or another secret from a file (`-`: standard input), without the line's end; asked for when no file is named.
 * @throws CommandError when the file cannot be read, UsageError when there is neither file nor terminal.
 */
export async function readPassword(options: {
  file: string | undefined
  flag: string
  prompt: string
  /** What it is called in complaints. */
  what?: string
}): Promise<string> {
  const { file, flag, prompt, what = 'password' } = options
  if (file === undefined) {
    if (!process.stdin.isTTY)
      throw new UsageError(
        `Cannot prompt for the ${what} without a terminal. Use ${flag} FILE, or ${flag} - for standard input.`,
      )
    return askHidden(prompt)
  }
  let secret: string
  try {
    secret = file === '-' ? await readStdin() : await readText(file)
  } catch (cause) {
    throw new CommandError(`The ${what} file ${file} cannot be read: ${(cause as Error).message}.`, {
      cause,
    })
  }
  if (secret.length > maxSecretBytes)
    throw new CommandError(`${file} is too long (${secret.length} characters) to be the ${what}.`)
  const password = secret.replace(/\r?\n$/, '')
  if (password === '') throw new CommandError(`The ${what} file ${file} is empty.`)
  return password
}

/** Asks twice for a new password, or reads it from a file. */
export async function readNewPassword(options: {
  file: string | undefined
  flag: string
  prompt: string
}): Promise<string> {
  const password = await readPassword(options)
  if (options.file !== undefined) return password
  if ((await askHidden('Repeat the password: ')) !== password)
    throw new CommandError('The passwords do not match. Nothing was changed.')
  return password
}

/** Asks a question on the terminal. */
export function ask(question: string): Promise<string> {
  const lines = createInterface({ input: process.stdin, output: process.stderr })
  return new Promise((resolve, reject) => {
    lines.on('close', () => reject(new CommandError('No answer was entered.')))
    lines.question(forTerminal(question), (answer) => {
      resolve(answer)
      lines.close()
    })
  })
}

/** Asks without showing what is typed. */
function askHidden(question: string): Promise<string> {
  const silent = new Writable({ write: (_chunk, _encoding, done) => done() })
  // The terminal shows no input from here on, so the question may be answered as soon as it appears.
  const lines = createInterface({ input: process.stdin, output: silent, terminal: true })
  prompt(question)
  return new Promise((resolve, reject) => {
    lines.on('SIGINT', () => lines.close())
    lines.on('close', () => reject(new CommandError('No password was entered.')))
    lines.question('', (answer) => {
      note('')
      resolve(answer)
      lines.close()
    })
  })
}
