/**
 * `node main.ts CHECKOUT` prints the public interface of a checkout with installed packages. It runs in
 * its own process, because it loads that checkout's modules and patches commander.
 */
import { realpathSync } from 'node:fs'
import { format, item } from '../item.ts'
import { access, errors, frames, limits, procedures, settings } from './api.ts'
import { commands } from './commands.ts'
import { metrics, routes } from './http.ts'
import { sdk } from './javascript.ts'
import { python } from './python.ts'
import { Sources } from './sources.ts'
import { Types } from './types.ts'

using sources = new Sources(realpathSync(process.argv[2]!))
const types = new Types(sources.checker)
const sections = {
  access: await access(sources),
  commands: await commands(sources, types),
  errors: await errors(sources),
  frames: await frames(sources, types),
  limits: await limits(sources),
  metrics: metrics(sources),
  procedures: await procedures(sources, types),
  python: python(sources),
  routes: routes(sources),
  sdk: sdk(sources, types),
  settings: await settings(sources),
}
process.stdout.write(format(item([], Object.entries(sections))))
