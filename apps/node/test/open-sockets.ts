import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'

function processTree(pid: number): number[] {
  const children = readdirSync(`/proc/${pid}/task`).flatMap((thread) =>
    readFileSync(`/proc/${pid}/task/${thread}/children`, 'utf8').split(' ').filter(Boolean).map(Number),
  )
  return [pid, ...children.flatMap(processTree)]
}

/** The listening TCP sockets and the bound UDP sockets of a process and its descendants, sorted, as `tcp 127.0.0.1:7443`. */
export function openSockets(pid: number): string[] {
  const pids = processTree(pid)
  const table = execFileSync('nsenter', [`--net=/proc/${pid}/ns/net`, 'ss', '-Hlntup'], { encoding: 'utf8' })
  return table
    .split('\n')
    .filter((row) => pids.some((each) => row.includes(`pid=${each},`)))
    .map((row) => row.split(/\s+/))
    .map(([protocol, , , , local]) => `${protocol} ${local}`)
    .sort()
}
