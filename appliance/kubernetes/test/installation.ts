/** One installation of the chart in its own Kubernetes namespace, and the shell of its operator. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { type Api, createApi } from '@holdfast/api/client/api'
import { login } from '@holdfast/api/client/login'
import { createNodeFetch, fetchUntrustedCa } from '@holdfast/api/client/node'
import type { ClusterView } from '@holdfast/api/contract/cluster'
import { onTestFinished } from 'vitest'
import { ownerName, testPassword } from '../../../apps/node/test/harness.ts'
import { must, run } from '../../test/programs.ts'
import { type Build, chartOf, current, imageOf, previous } from '../builds.ts'
import { https, logFolder, stateFolder } from '../layout.ts'
import { commandsUnder, inNamespace, readManual, substitute } from './manual.ts'
import { until } from './until.ts'

export const serviceUrl = `https://${https.name}`
/** The address of a pod during `forwardPort`. */
export const forwardedUrl = 'https://localhost:7443'
export const smtpPort = 2525

/** The cluster has only 1 machine, and the traffic includes mail. */
const installArgs = ['--set', 'antiAffinity=none', '--set', `settings.smtpPort=${smtpPort}`]
/** Answers the questions of the commands that a person would run at a terminal. */
const answers = `holdfast() {
  case "$1 \${2:-}" in
    setup-file*) set -- "$@" --admin-password-file password ;;
    login*) set -- "$@" --password-file password --no-device ;;
    "cluster remove") set -- "$@" --password-file password --yes ;;
    "grant create") set -- "$@" --password-file password ;;
  esac
  command holdfast "$@"
}`
const printedLogLines = 150

interface ManualOptions {
  /** The release whose manual and VERSION apply. Default: the working tree. */
  build?: Build
  /** Runs only the commands that match. */
  only?: RegExp
  /** Skips the commands that match. */
  except?: RegExp
  /** The values of placeholders other than VERSION and OWNER. */
  values?: Record<string, string>
  /** Further arguments for `helm install`. */
  helmInstall?: string[]
}

const quote = (word: string): string => `'${word.replaceAll("'", `'\\''`)}'`

export class Installation {
  readonly namespace: string
  /** The operator's working and home folder. It contains the images, the charts, and the owner's password in `password`. */
  readonly folder: string

  /** When the test ends, the namespace is deleted. A failed test first prints its events and the pods' logs. */
  constructor(namespace: string) {
    // Anywhere else, kubectl and helm would act on the user's own cluster.
    if (process.env.KUBECONFIG !== join(stateFolder, 'kubeconfig'))
      throw new Error('This test runs only inside the test cluster: use npm run test:kubernetes.')
    this.namespace = namespace
    this.folder = join(stateFolder, 'operators', namespace)
    rmSync(this.folder, { recursive: true, force: true })
    mkdirSync(this.folder, { recursive: true })
    for (const file of [current, previous].flatMap((build) => [imageOf(build), chartOf(build)]))
      symlinkSync(file, join(this.folder, basename(file)))
    writeFileSync(join(this.folder, 'password'), testPassword, { mode: 0o600 })
    onTestFinished(async ({ task }) => {
      if (task.result?.state === 'fail') await this.#printDiagnostics()
      await must(['kubectl', 'delete', 'namespace', namespace, '--ignore-not-found'])
    })
  }

  /** Runs a script with bash in the operator's folder, and fails at its first failing command. @returns its standard output */
  shell(script: string): Promise<string> {
    return must(['bash', '-euo', 'pipefail', '-c', script], { cwd: this.folder, env: { HOME: this.folder } })
  }

  kubectl(...args: string[]): Promise<string> {
    return must(['kubectl', '-n', this.namespace, ...args], { cwd: this.folder })
  }

  /** Runs the commands under a heading of docs/operating/kubernetes.md as 1 script. @returns its standard output */
  manual(heading: string, options: ManualOptions = {}): Promise<string> {
    const { build = current, only = /./, except, values, helmInstall = [] } = options
    const commands = commandsUnder(readManual(build.commit), heading)
      .filter((command) => only.test(command) && !except?.test(command))
      .map((command) => substitute(command, { VERSION: build.version, OWNER: ownerName, ...values }))
      .map((command) => inNamespace(command, this.namespace))
    if (commands.length === 0) throw new Error(`No command under "${heading}" is selected.`)
    for (const command of commands) console.log(`$ ${command}`)
    const extra = [...installArgs, ...helmInstall].map(quote).join(' ')
    const helm = `helm() { [ "$1" != install ] || set -- "$@" ${extra}; command helm "$@"; }`
    return this.shell([helm, answers, ...commands].join('\n'))
  }

  /** Waits until every pod is ready and has the latest template. */
  async rolledOut(): Promise<void> {
    await this.kubectl('rollout', 'status', 'statefulset/holdfast', '--timeout=9m')
  }

  /** Waits until the cluster has exactly this many voters, and has replaced its keys after any removal. */
  async whole(voters: number): Promise<ClusterView> {
    await this.rolledOut()
    return await until(`${voters} voters`, async () => {
      const view: ClusterView = JSON.parse(await this.shell('holdfast cluster status --json'))
      const online = view.members.filter(({ state }) => state === 'online')
      const counts = [view.members.length, online.length, view.reachableVoters]
      return counts.every((count) => count === voters) && view.acceptFormerKeys.length === 0 && view
    })
  }

  /** Changes whenever a node's pod is replaced or restarts. */
  pods(): Promise<string> {
    const each = '{range .items[*]}{.metadata.uid} {.status.containerStatuses[0].restartCount}{"\\n"}{end}'
    return this.kubectl('get', 'pods', '-l', 'app.kubernetes.io/name=holdfast', `--output=jsonpath=${each}`)
  }

  async logged(pod: string, text: string): Promise<void> {
    await until(`"${text}" in the log of ${pod}`, async () =>
      (await this.kubectl('logs', pod)).includes(text),
    )
  }

  /** Waits for the set-up code in a pod's log. */
  setupCode(pod: string): Promise<string> {
    return until(`the set-up code of ${pod}`, async () => {
      const codes = (await this.kubectl('logs', pod)).matchAll(/^ *Set-up code +(\S+)/gm)
      return [...codes].at(-1)?.[1]
    })
  }

  /** Serves a pod at `forwardedUrl`. kubectl exits when the node restarts, so it is started again. */
  async forwardPort(pod: string): Promise<AsyncDisposable> {
    const script = 'while :; do kubectl -n "$0" port-forward "pod/$1" 7443; sleep 1; done'
    const loop = spawn('sh', ['-c', script, this.namespace, pod], { stdio: 'ignore', detached: true })
    const exited = once(loop, 'exit')
    const stop = async () => {
      if (loop.signalCode === null) process.kill(-Number(loop.pid), 'SIGKILL')
      await exited
    }
    onTestFinished(stop)
    await until(`port forwarding to ${pod}`, () => fetchUntrustedCa(forwardedUrl))
    return { [Symbol.asyncDispose]: stop }
  }

  /** Completes the first boot of a forwarded pod with the browser's call, and signs the command line in there. */
  async setUp(pod: string): Promise<void> {
    const code = await this.setupCode(pod)
    using fetch = createNodeFetch({ ca: await fetchUntrustedCa(forwardedUrl) })
    const input = { code, facility: 'Kaldvik', nodeName: pod, owner: ownerName, password: testPassword }
    await createApi({ urls: [forwardedUrl], fetch }).setup.complete.mutate(input)
    await this.login(forwardedUrl)
  }

  /** Signs the command line in as the owner, and saves the facility's CA as `ca.pem`. */
  async login(url = serviceUrl): Promise<void> {
    writeFileSync(join(this.folder, 'ca.pem'), await until(`the CA at ${url}`, () => fetchUntrustedCa(url)))
    await this.shell(
      `holdfast login --url ${url} --user ${ownerName} --password-file password --ca ca.pem --no-device`,
    )
  }

  /** Available after `login`. */
  get ca(): string {
    return readFileSync(join(this.folder, 'ca.pem'), 'utf8')
  }

  /** Opens a session through the Service. */
  async api(name = ownerName): Promise<Api> {
    const fetch = createNodeFetch({ ca: this.ca })
    onTestFinished(() => fetch[Symbol.dispose]())
    const urls = [serviceUrl]
    const { token } = await login({ urls, name, password: testPassword, fetch })
    return createApi({
      urls,
      token,
      fetch,
      prove: async () => ({ kind: 'password', password: testPassword }),
    })
  }

  async #printDiagnostics(): Promise<void> {
    for (const what of [
      ['pods,services,pvc', '--output=wide'],
      ['events', '--sort-by=.lastTimestamp'],
    ]) {
      const { stdout, stderr } = await run(['kubectl', '-n', this.namespace, 'get', ...what])
      console.log(stdout + stderr)
    }
    const folder = join(logFolder, 'pods')
    for (const name of readdirSync(folder).filter((name) => name.startsWith(`${this.namespace}_`))) {
      const lines = readFileSync(join(folder, name), 'utf8').split('\n')
      console.log(`== The end of ${join(folder, name)}\n${lines.slice(-printedLogLines).join('\n')}`)
    }
  }
}
