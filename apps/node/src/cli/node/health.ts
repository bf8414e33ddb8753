import { readFile } from 'node:fs/promises'
import { Command } from 'commander'
import { type ConfigInput, configSchema } from '../../config/config.ts'
import { readEnvironment } from '../../config/env.ts'
import { fromText, loadConfig } from '../../config/load-config.ts'
import { listeningHost } from '../../platform/listening-host.ts'
import { sentence } from '../../platform/sentence.ts'
import { answeringAuthority, askOwnNode } from '../../trust/own-node.ts'
import { exitCodes } from '../errors.ts'
import { print } from '../output.ts'

/** A node that takes longer is not healthy; orchestrators ask again. */
const answerTimeoutMs = 5_000
/** The answer of /readyz is one short line. */
const maxAnswerBytes = 10_000

interface Answer {
  status: number
  body: string
}

export function healthCommand(): Command {
  return new Command('health')
    .option('--data <dir>', "the node's data folder, whose CA is used to verify the response")
    .option('--port <port>', `HTTPS port of the node; default: ${configSchema.shape.port.parse(undefined)}`)
    .addHelpText(
      'after',
      '\nFor containers, service managers and scripts. Exits with 0 if the node is ready, and with 1 if it is not.\nRun it as the user that runs the node, because it reads the data folder.',
    )
    .action(health)
}

async function health(flags: { data?: string; port?: string }): Promise<void> {
  const given: ConfigInput = {}
  if (flags.data !== undefined) given.dataDir = flags.data
  if (flags.port !== undefined) Object.assign(given, { port: fromText('port', flags.port) })
  const { dataDir, port } = await loadConfig({
    flags: given,
    variables: readEnvironment().holdfast,
  })
  const ca = await readAuthority(answeringAuthority(dataDir))
  const { status, body } = await ask(await listeningHost(dataDir), port, ca)
  const { ready, reason, readOnly } = readiness(body)
  if (status === 200 && ready)
    return print(readOnly === null ? 'The node is ready.' : `The node is read-only: ${readOnly}`)
  print(sentence(`The node is not ready: ${reason ?? `it responded with status ${status}`}`))
  process.exitCode = exitCodes.refused
}

async function readAuthority(path: string): Promise<string> {
  let text: string
  try {
    text = await readFile(path, 'utf8')
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'ENOENT')
      throw new Error(
        `${path} does not exist. Use --data to specify the folder of a node that has been started before.`,
      )
    throw new Error(`${path} cannot be read (${code}). Run this as the user that runs the node.`)
  }
  // The file may also hold the authority's key, which is of no use here.
  const certificate = /-----BEGIN CERTIFICATE-----[\s\S]+?-----END CERTIFICATE-----/.exec(text)?.[0]
  if (certificate === undefined) throw new Error(`${path} contains no certificate. Run "holdfast doctor".`)
  return certificate
}

function ask(host: string, port: number, ca: string): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const fail = (why: string) =>
      reject(
        new Error(`The node is not responding on ${host} port ${port} (${why}). Check its log, or start it.`),
      )
    const asked = askOwnNode(ca, { host, port, path: '/readyz' })
    asked.on('response', (answer) => {
      let body = ''
      answer.setEncoding('utf8')
      answer.on('data', (text: string) => {
        body = (body + text).slice(0, maxAnswerBytes)
      })
      answer.on('error', (error) => fail(error.message))
      answer.on('end', () => {
        clearTimeout(guard)
        resolve({ status: answer.statusCode ?? 0, body })
      })
    })
    // For the whole exchange: a socket that sends a byte now and then never becomes idle.
    const guard = setTimeout(() => asked.destroy(new Error('timed out')), answerTimeoutMs)
    asked.on('error', (error: NodeJS.ErrnoException) => {
      clearTimeout(guard)
      fail(error.code ?? error.message)
    })
  })
}

function readiness(body: string): { ready: boolean; reason: string | null; readOnly: string | null } {
  const text = (value: unknown) => (typeof value === 'string' ? value : null)
  try {
    const { ready, reason, readOnly } = JSON.parse(body) as Record<string, unknown>
    return { ready: ready === true, reason: text(reason), readOnly: text(readOnly) }
  } catch {
    return { ready: false, reason: null, readOnly: null }
  }
}
