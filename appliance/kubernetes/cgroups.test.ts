import { expect, test } from 'vitest'
import { childCgroups, missingControllers } from './cgroups.ts'

const hybrid =
  '6:name=systemd:/\n5:pids:/\n4:devices:/\n3:memory:/jobs/7\n2:cpuset:/\n1:cpu,cpuacct:/\n0::/\n'

test('a machine with only cgroup v2 is unsuitable', () => {
  expect(missingControllers('0::/user.slice\n')).toContain('memory')
  expect(missingControllers(hybrid)).toEqual([])
})

test("the cluster's cgroups are children of the caller's in each v1 hierarchy", () => {
  expect(childCgroups('own', hybrid)).toEqual(
    ['systemd', 'pids', 'devices', 'memory/jobs/7', 'cpuset', 'cpu,cpuacct'].map(
      (path) => `/sys/fs/cgroup/${path}/own`,
    ),
  )
})
