/**
 * A script written for an earlier release keeps its exit codes and its `--json` fields on this version's node, with the
 * release's command and with this version's. The reference is the release's command on the release's node.
 */
import { beforeAll, describe, expect, test } from 'vitest'
import { type NodeOptions, startNode } from '../harness.ts'
import type { Finished } from '../node-process.ts'
import { runBy, useRelease } from './built-releases.ts'
import { importLine, keepLine, runScript, type Step, script, stepsOf } from './command-script.ts'
import { jsonLines } from './json-lines.ts'
import { lostFields } from './json-shape.ts'
import { releases } from './release-build.ts'

type Results = Map<Step, Finished>

const guardMs = 600_000

async function runOnNewNode(steps: Step[], program?: string, options: NodeOptions = {}): Promise<Results> {
  await using node = await startNode({ ...options, policy: { deviceApproval: 'auto' } })
  return await runScript(steps, node, program)
}

function expectCompatible(reference: Results, results: Results): void {
  for (const [step, before] of reference) {
    const { line } = step
    const after = results.get(step) as Finished
    if (line === keepLine) {
      // An intended change: a person must replace a password that an administrator knows. It must not pass silently.
      expect.soft(after, line).toMatchObject({ code: 1, stderr: expect.stringContaining('service') })
      continue
    }
    expect.soft(after.code, `${line}: ${after.stderr}`).toBe(before.code)
    if (!line.includes('--json') || after.code !== 0) continue
    const [old, now] = [jsonLines(before.stdout), jsonLines(after.stdout)]
    expect.soft(now.length > 0, `${line} prints a result`).toBe(old.length > 0)
    expect.soft(lostFields(old, now), line).toEqual([])
  }
}

const importOutput = (results: Results) => [...results].find(([{ line }]) => line === importLine)?.[1].stdout

/** This version's command runs the steps of all releases once. */
let current: Results
beforeAll(async () => {
  current = await runOnNewNode(script)
}, guardMs)

test('person import names the password file and prints no password into a pipe', () => {
  expect(importOutput(current)).toMatch(/^1 person added\.\n1 password in \/.+\n$/)
})

describe.each(releases)('a script for $version', (release) => {
  const built = useRelease(release)
  const steps = stepsOf(release.version)
  let reference: Results
  beforeAll(async () => {
    reference = await runOnNewNode(steps, built().program, runBy(built()))
    for (const [{ line, exit = 0 }, { code, stderr }] of reference)
      expect(code, `${line}: ${stderr}`).toBe(exit)
  }, guardMs)

  test("works with the release's command", { timeout: guardMs }, async () => {
    const results = await runOnNewNode(steps, built().program)
    expectCompatible(reference, results)
    if (release.version === '0.1.0')
      expect(importOutput(results)).toMatch(/^NAME +PASSWORD\nimported-1 +\S{12,}\n$/)
  })

  test("works with this version's command", () => {
    expectCompatible(reference, current)
  })
})
