/** Without a deployment adapter, Next traces the dependencies of its own server, which a static export never runs. */
import type { NextAdapter } from 'next'

export default { name: 'static-export' } satisfies NextAdapter
