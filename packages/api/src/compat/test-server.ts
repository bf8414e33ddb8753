/** Keeps the import path `@holdfast/api/client/test-server` of 0.1.0 working. New code imports the modules below. */
export {
  channelIdOf,
  type Misbehaviour,
  type Mode,
  me,
  TestLog,
  TestServer,
  wellBehaved,
} from '../client/server-fixture.ts'
