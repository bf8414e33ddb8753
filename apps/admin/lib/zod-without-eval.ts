/**
 * Zod compiles its schemas with `new Function` where it may. The content security policy forbids that, and the mere
 * attempt is reported as a violation; the schemas of forms are small enough to be interpreted. Zod's `config()` writes to this
 * global; calling it would load Zod with every page.
 */
const scope = globalThis as { __zod_globalConfig?: { jitless?: boolean } }
scope.__zod_globalConfig ??= {}
scope.__zod_globalConfig.jitless = true
