/** Keeps the import path `@holdfast/api/router/administration` of 0.1.0 working. New code imports the modules below. */
export { audit } from '../router/audit.ts'
export { devices } from '../router/devices.ts'
export { discovery } from '../router/discovery.ts'
export { groups } from '../router/groups.ts'
export { messages } from '../router/messages.ts'
export { overview } from '../router/overview.ts'
export { presence } from '../router/presence.ts'
export { settings } from '../router/settings.ts'
