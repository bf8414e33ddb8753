/** The cluster's cgroups (v1): 1 child below each cgroup of this process, so that the limits of this process still apply. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'

/** The kubelet does not start without these controllers. */
const required = ['cpu', 'cpuacct', 'cpuset', 'devices', 'memory', 'pids']
/** The weight of 4 processes. With the default of 1, liveness probes fail on a busy host. */
const cpuShares = 4096

/** @param listing the content of /proc/PID/cgroup */
function hierarchies(listing: string): { controllers: string; path: string }[] {
  return [...listing.matchAll(/^\d+:(?:name=)?([^:\n]+):(.*)$/gm)].map(([, controllers = '', path = '']) => ({
    controllers,
    path,
  }))
}

const ownListing = (): string => readFileSync('/proc/self/cgroup', 'utf8')

export function missingControllers(listing = ownListing()): string[] {
  const present = hierarchies(listing).flatMap(({ controllers }) => controllers.split(','))
  return required.filter((controller) => !present.includes(controller))
}

export const childCgroups = (name: string, listing = ownListing()): string[] =>
  hierarchies(listing).map(({ controllers, path }) => join('/sys/fs/cgroup', controllers, path, name))

export function createCgroup(folder: string): void {
  mkdirSync(folder)
  const setIfPresent = (file: string, value: (file: string) => string) => {
    if (existsSync(file)) writeFileSync(file, value(file))
  }
  const inherit = (file: string) => readFileSync(join(dirname(folder), basename(file)), 'utf8')
  // A new cpuset is empty, and accepts no process.
  setIfPresent(join(folder, 'cpuset.cpus'), inherit)
  setIfPresent(join(folder, 'cpuset.mems'), inherit)
  setIfPresent(join(folder, 'cpu.shares'), () => String(cpuShares))
}

/** Fails with EBUSY while a process remains in the subtree. */
export function removeCgroup(folder: string): void {
  if (!existsSync(folder)) return
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isDirectory()) removeCgroup(join(folder, entry.name))
  rmdirSync(folder)
}
